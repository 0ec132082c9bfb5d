package io.raftify.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.Processes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The files that version 2 changes. They have the class names of version 1, so Maven cannot compile them with it. */
final class SecondVersion {

    static final Path SOURCES = Path.of("src/version-2");

    private SecondVersion() {}

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    static void compileTo(Path classes) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--release", "17", "-parameters", "-g", "-proc:none"));
        arguments.addAll(List.of("-cp", Processes.classPath(), "-d", classes.toString()));
        files().forEach(file -> arguments.add(file.toString()));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();

        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, null, messages, arguments.toArray(String[]::new));

        assertThat(exitCode)
                .as("Compiling version 2: %s", messages.toString(Charset.defaultCharset()))
                .isZero();
    }
}
