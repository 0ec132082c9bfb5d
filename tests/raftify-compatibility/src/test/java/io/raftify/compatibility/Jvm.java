package io.raftify.compatibility;

import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Class paths and child processes. */
final class Jvm {

    static final String HEAP = "384m";

    private Jvm() {}

    static List<Path> classPath() {
        return entries(System.getProperty("java.class.path"));
    }

    static List<Path> entries(String classPath) {
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(classPath)
                .filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry).toAbsolutePath())
                .filter(Files::exists)
                .toList();
    }

    static String join(List<Path> classPath) {
        return classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** Whether a class path entry holds the main classes of a raftify module. */
    static boolean isProduct(Path entry) {
        String name = entry.getFileName().toString();
        return name.equals("classes") || (name.startsWith("raftify-") && !name.endsWith("-tests.jar"));
    }

    static ProcessBuilder command(List<Path> classPath, Class<?> main, List<String> arguments) {
        return command(classPath, List.of("-Xmx" + HEAP), main, arguments);
    }

    static ProcessBuilder command(List<Path> classPath, List<String> options, Class<?> main, List<String> arguments) {
        return command(classPath, options, main.getName(), arguments);
    }

    static ProcessBuilder command(List<Path> classPath, List<String> options, String main, List<String> arguments) {
        return Processes.quickJava(options, join(classPath), main, arguments);
    }

    /** Returns whether the process exited with 0 within 20 minutes. */
    static boolean succeeds(ProcessBuilder builder, Path log) throws InterruptedException {
        try (ChildProcess process = new ChildProcess(log, Duration.ofMinutes(1)).start(builder)) {
            return process.exitsWithin(Duration.ofMinutes(20)) && process.exitCode() == 0;
        }
    }
}
