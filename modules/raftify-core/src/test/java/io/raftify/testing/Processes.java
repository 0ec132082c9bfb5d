package io.raftify.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Runs other JVMs and tools for the tests of every module. */
@NullMarked
public final class Processes {

    /** A process that has exited, with its standard output and error in one text. */
    public record Exited(int code, String output) {

        /** Returns the output, and fails with it unless the exit code is 0. */
        public String successfully() {
            assertThat(code).as("exit code after: %s", output).isZero();
            return output;
        }
    }

    private Processes() {}

    /** The path of a program of the JDK that runs the test. */
    public static String jdkTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** The test's class path. Surefire starts the JVM with a jar that only lists it. */
    public static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }

    /** A JVM on the test's class path. Its standard error is merged into its output. */
    public static ProcessBuilder java(List<String> options, Class<?> main, List<?> arguments) {
        return java(options, classPath(), main, arguments);
    }

    public static ProcessBuilder java(List<String> options, String classPath, Class<?> main, List<?> arguments) {
        List<String> command = new ArrayList<>(List.of(jdkTool("java")));
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main.getName()));
        arguments.forEach(argument -> command.add(argument.toString()));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    /** A JVM that starts quickly, at the cost of peak speed. Its class path is in {@code CLASSPATH}, as {@link SharedClasses} requires. */
    public static ProcessBuilder quickJava(List<String> options, String classPath, String main, List<?> arguments) {
        List<String> command = new ArrayList<>(List.of(jdkTool("java")));
        command.addAll(QuickStart.options());
        command.addAll(options);
        command.add(main);
        arguments.forEach(argument -> command.add(argument.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CLASSPATH", classPath);
        return builder;
    }

    /** Starts a JVM with a heap of 128 MB on the test's class path. Its log is deleted when the test's JVM exits. */
    public static ChildProcess fork(Class<?> main, List<String> options, Object... arguments) throws IOException {
        List<String> allOptions = new ArrayList<>(QuickStart.options("-Xmx128m"));
        allOptions.addAll(options);
        Path log = Files.createTempFile("process", ".log");
        log.toFile().deleteOnExit();
        return new ChildProcess(log, Duration.ofSeconds(30)).start(java(allOptions, main, List.of(arguments)));
    }

    /** Runs a process until it exits. After the timeout, kills it and fails with its output. */
    public static Exited run(ProcessBuilder builder, Duration timeout) throws IOException, InterruptedException {
        Path file = Files.createTempFile("process", ".log");
        try {
            Process process = builder.redirectErrorStream(true)
                    .redirectOutput(file.toFile())
                    .start();
            boolean exited;
            try {
                exited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
            } finally {
                process.destroyForcibly().waitFor(30, TimeUnit.SECONDS);
            }
            String output = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            assertThat(exited).as("exited within %s after: %s", timeout, output).isTrue();
            return new Exited(process.exitValue(), output);
        } finally {
            Files.delete(file);
        }
    }
}
