package io.raftify.tutorial;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.cards.CardsApplication;
import io.raftify.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An instance in its own JVM, as on the page. */
record ProcessInstance(Process process, Path log) implements Instance {

    private static final List<String> OPTIONS = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m");

    static Instance start(Path directory, Path log, List<Path> classes, List<String> arguments) throws IOException {
        // Test classes would bring their logging configuration and service providers along.
        Stream<String> libraries = Pattern.compile(File.pathSeparator)
                .splitAsStream(Processes.classPath())
                .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"));
        String classPath =
                Stream.concat(classes.stream().map(Path::toString), libraries).collect(joining(File.pathSeparator));
        Process process = Processes.java(OPTIONS, classPath, CardsApplication.class, arguments)
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return new ProcessInstance(process, log);
    }

    @Override
    public void assertAlive() {
        assertThat(process.isAlive()).as("The process is alive; see %s", log).isTrue();
    }

    @Override
    public void stop() {
        process.destroy();
        assertThat(process.onExit()).succeedsWithin(PATIENCE);
    }

    @Override
    public void crash() {
        assertThat(process.destroyForcibly().onExit()).succeedsWithin(PATIENCE);
    }
}
