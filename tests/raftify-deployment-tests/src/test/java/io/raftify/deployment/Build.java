package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The ledger, compiled with some edits. All builds have the same class names. */
record Build(Set<Edit> edits, Path classes) {

    private static final Path SOURCES = Path.of("src/test/ledger");
    private static final Pattern MARK = Pattern.compile("// ([+-])([A-Z_]+)$");

    static Build compile(Set<Edit> edits, Path work) throws IOException {
        Path classes = Files.createTempDirectory(work, "build-");
        List<String> arguments = new ArrayList<>(List.of(
                "-parameters", "-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")));
        try (Stream<Path> sources = Files.list(SOURCES)) {
            for (Path source : sources.toList()) {
                List<String> lines = Files.readAllLines(source).stream()
                        .map(line -> isKept(line, edits) ? line : "")
                        .toList();
                arguments.add(Files.write(classes.resolve(source.getFileName()), lines)
                        .toString());
            }
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .as("exit code of javac with %s", edits)
                .isZero();
        return new Build(edits, classes);
    }

    private static boolean isKept(String line, Set<Edit> edits) {
        Matcher mark = MARK.matcher(line);
        return !mark.find() || mark.group(1).equals("+") == edits.contains(Edit.valueOf(mark.group(2)));
    }

    boolean has(Edit edit) {
        return edits.contains(edit);
    }
}
