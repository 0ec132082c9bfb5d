package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Agreement;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;

/**
 * Removes one condition from a copy of a source file in the package of {@link Agreement}. White space in {@code original} does not count.
 *
 * @param script the method of one of the {@link #SCRIPTS} that fails without the condition; null if the random runs must fail
 */
record Mutation(
        String rule,
        String original,
        String replacement,
        @Nullable String script) {

    private static final String PACKAGE = Agreement.class.getPackageName();
    private static final Path SOURCES = Path.of("src/main/java", PACKAGE.replace('.', '/'));
    private static final List<Class<?>> SCRIPTS = List.of(
            AgreementScriptTests.class,
            AvailabilityScriptTests.class,
            CatchUpScriptTests.class,
            LargeCopyScriptTests.class);
    private static final Path LIST = Path.of("src/test/resources/agreement-mutations.txt");

    static List<Mutation> all() throws IOException {
        List<String> lines = Files.readAllLines(LIST).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        List<Mutation> mutations = new ArrayList<>();
        for (int i = 0; i < lines.size(); ) {
            boolean scripted = i + 3 < lines.size() && lines.get(i + 3).startsWith("=");
            mutations.add(new Mutation(
                    lines.get(i),
                    lines.get(i + 1).substring(1),
                    lines.get(i + 2).substring(1),
                    scripted ? lines.get(i + 3).substring(1).strip() : null));
            i += scripted ? 4 : 3;
        }
        return mutations;
    }

    String mutatedSource() throws IOException {
        return pattern().matcher(Files.readString(file())).replaceFirst(Matcher.quoteReplacement(replacement));
    }

    private Pattern pattern() {
        String pattern = original.chars()
                .filter(character -> !Character.isWhitespace(character))
                .mapToObj(character -> Pattern.quote(Character.toString(character)))
                .collect(Collectors.joining("\\s*"));
        return Pattern.compile(pattern);
    }

    private Path file() throws IOException {
        Pattern pattern = pattern();
        List<Path> matches = new ArrayList<>();
        try (Stream<Path> files = Files.list(SOURCES)) {
            for (Path file : files.toList()) {
                pattern.matcher(Files.readString(file)).results().forEach(match -> matches.add(file));
            }
        }
        if (matches.size() != 1) {
            throw new IllegalStateException(
                    "The mutation '" + rule + "' does not match exactly one place. Update it in " + LIST + ".");
        }
        return matches.get(0);
    }

    /** Compiles the mutated class into that directory, and simulates it. Returns {@link Simulation#firstFailure}. */
    @SuppressWarnings("unchecked")
    Map.@Nullable Entry<Long, String> simulate(Path directory, long firstSeed, int runs)
            throws IOException, ReflectiveOperationException {
        try (URLClassLoader loader = compile(directory)) {
            var method = loader.loadClass(Simulation.class.getName())
                    .getDeclaredMethod("firstFailure", long.class, int.class);
            method.setAccessible(true);
            return (Map.Entry<Long, String>) method.invoke(null, firstSeed, runs);
        }
    }

    /** Compiles the mutated class into that directory, and runs the script. Returns its failure; null if it passes. */
    @Nullable Throwable runScript(Path directory) throws IOException, ReflectiveOperationException {
        try (URLClassLoader loader = compile(directory)) {
            Class<?> declaring = SCRIPTS.stream()
                    .filter(type -> Stream.of(type.getDeclaredMethods())
                            .anyMatch(method -> method.getName().equals(script)))
                    .findFirst()
                    .orElseThrow();
            Class<?> scripts = loader.loadClass(declaring.getName());
            var constructor = scripts.getDeclaredConstructor();
            var method = scripts.getDeclaredMethod(Objects.requireNonNull(script));
            constructor.setAccessible(true);
            method.setAccessible(true);
            method.invoke(constructor.newInstance());
            return null;
        } catch (InvocationTargetException failure) {
            return failure.getCause();
        }
    }

    private URLClassLoader compile(Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve(file().getFileName()), mutatedSource());
        URL classes = locationOf(Agreement.class);
        String classPath = String.join(File.pathSeparator, pathOf(classes), pathOf(locationOf(Nullable.class)));
        String[] arguments = {"-proc:none", "-cp", classPath, "-d", directory.toString(), source.toString()};
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments) != 0) {
            throw new IllegalStateException("The mutation '" + rule + "' does not compile. Update it in " + LIST + ".");
        }
        URL[] mutatedFirst = {
            directory.toUri().toURL(), classes, locationOf(Simulation.class), locationOf(Assertions.class)
        };
        return new URLClassLoader(mutatedFirst, ClassLoader.getPlatformClassLoader());
    }

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static String pathOf(URL url) {
        return Path.of(URI.create(url.toString())).toString();
    }

    @Override
    public String toString() {
        return rule;
    }
}
