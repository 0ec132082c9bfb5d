package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.harness.Timing;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Runs {@code raftify dump} as its launcher does, with the heap of a member, and counts the lines. */
final class Dump {

    private final String jar;
    private final Path log;

    /** @param jar null for the one in this checkout */
    Dump(@Nullable String jar, Path log) throws IOException {
        this.jar = jar != null ? jar : packagedJar();
        this.log = log;
    }

    private static String packagedJar() throws IOException {
        File[] jars =
                new File("raftify-cli/target").listFiles(file -> file.getName().endsWith("-all.jar"));
        if (jars == null || jars.length != 1) {
            throw new IOException("raftify-cli/target needs exactly one *-all.jar. Build raftify-cli, or use --cli.");
        }
        return jars[0].getPath();
    }

    /** The time includes the start of the JVM. */
    Timing of(Path dataDir, int entries) throws IOException, InterruptedException {
        long started = System.nanoTime();
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        jar,
                        "dump",
                        dataDir.toString())
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        long lines = 0;
        try (InputStream out = process.getInputStream()) {
            byte[] buffer = new byte[1 << 16];
            for (int read; (read = out.read(buffer)) >= 0; ) {
                for (int i = 0; i < read; i++) {
                    lines += buffer[i] == '\n' ? 1 : 0;
                }
            }
        }
        if (process.waitFor() != 0 || lines < entries) {
            throw new IOException(
                    "The dump ended with code %d after %,d lines. See %s".formatted(process.exitValue(), lines, log));
        }
        return Timing.since(started, entries);
    }
}
