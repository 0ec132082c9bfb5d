package io.raftify.tutorial;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.Processes;
import io.raftify.tutorial.Guide.Block;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The files of a reader who follows the guide's instructions. */
final class Project {

    private static final Pattern IMPORT = Pattern.compile("(?m)^\\+?(import .*;)\n");
    private static final Pattern IMPORT_SECTION = Pattern.compile("(?ms)^import .*^import [^\n]*\n");
    private static final Pattern GAP = Pattern.compile("(?m)^@@\n");

    private final Map<String, String> files = new TreeMap<>();

    /** Returns the content of each file by its path. */
    Map<String, String> files() {
        return Map.copyOf(files);
    }

    /** Carries out the instruction of a block, if it has one. */
    void edit(Block block) {
        if (block.action().equals("Create")) {
            files.put(block.file(), block.code());
        } else if (!block.action().isEmpty()) {
            String path = pathOf(block.file());
            String source = withImports(files.get(path), block.code());
            String code = IMPORT.matcher(block.code()).replaceAll("");
            files.put(path, block.action().equals("Change") ? patched(source, code) : withMembers(source, code));
        }
    }

    private String pathOf(String name) {
        List<String> paths = files.keySet().stream()
                .filter(path -> path.endsWith("/" + name))
                .toList();
        assertThat(paths).as("The files named %s", name).hasSize(1);
        return paths.get(0);
    }

    /** Adds the imports of a block, in the order that the formatter gives them. */
    private static String withImports(String source, String block) {
        List<String> imports = IMPORT.matcher(source + block)
                .results()
                .map(match -> match.group(1) + "\n")
                .sorted(Comparator.comparing(line -> line.replace(";", "")))
                .toList();
        String section = Stream.of(true, false)
                .map(isStatic -> imports.stream()
                        .filter(line -> line.startsWith("import static ") == isStatic)
                        .collect(joining()))
                .filter(group -> !group.isEmpty())
                .collect(joining("\n"));
        return IMPORT_SECTION.matcher(source).replaceFirst(section);
    }

    private static String withMembers(String source, String members) {
        return source.substring(0, source.lastIndexOf('}')) + "\n" + members.replaceFirst("^\n", "") + "}\n";
    }

    private static String patched(String source, String diff) {
        String result = source;
        for (String hunk :
                GAP.splitAsStream(diff).filter(part -> !part.isEmpty()).toList()) {
            String before = sideWithout("+", hunk);
            assertThat(result).as("The file that a diff changes").containsOnlyOnce(before);
            result = result.replace(before, sideWithout("-", hunk));
        }
        return result;
    }

    private static String sideWithout(String sign, String hunk) {
        return hunk.lines()
                .filter(line -> !line.startsWith(sign))
                .map(line -> line.substring(1) + "\n")
                .collect(joining());
    }

    /** Compiles the service and its tests in a new directory, and returns the service's classes and resources. */
    Path build(Path directory) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path path = directory.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        Path classes = directory.resolve("src/main/resources");
        compile(directory, "src/main/", classes);
        compile(directory, "src/", directory.resolve("test-classes"));
        return classes;
    }

    private void compile(Path directory, String prefix, Path classes) {
        List<String> arguments = new ArrayList<>(List.of("--release", "25", "-parameters", "-g", "-proc:none"));
        arguments.addAll(List.of("-cp", libraries(), "-d", classes.toString()));
        files.keySet().stream()
                .filter(path -> path.startsWith(prefix) && path.endsWith(".java"))
                .forEach(path -> arguments.add(directory.resolve(path).toString()));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();

        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, null, messages, arguments.toArray(String[]::new));

        assertThat(exitCode)
                .as("Compiling %s: %s", directory.getFileName(), messages.toString(Charset.defaultCharset()))
                .isZero();
    }

    /**
     * Returns the test's class path without the finished service, which an earlier build must not see, and without test classes, which would
     * bring their logging configuration and service providers along.
     */
    static String libraries() {
        Path finished = Path.of("target", "classes").toAbsolutePath();
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(Processes.classPath())
                .filter(entry -> !Path.of(entry).toAbsolutePath().equals(finished))
                .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
                .collect(joining(File.pathSeparator));
    }
}
