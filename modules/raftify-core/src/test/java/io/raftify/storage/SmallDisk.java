package io.raftify.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** A file system of a few megabytes, which can be filled. It lies in memory; the right to mount one is needed. */
public final class SmallDisk implements AutoCloseable {

    private final Path directory;
    private final Path ballast;

    private SmallDisk(Path directory) {
        this.directory = directory;
        this.ballast = directory.resolve("ballast");
    }

    /** Skips the test, saying why, where this user may not mount one. */
    public static SmallDisk mount(Path directory, int megabytes) throws Exception {
        Optional<SmallDisk> disk = tryMount(directory, megabytes);
        Assumptions.assumeTrue(
                disk.isPresent(), "SKIPPED: a full disk cannot be tried, since this user may not mount a small tmpfs");
        return disk.orElseThrow();
    }

    public static Optional<SmallDisk> tryMount(Path directory, int megabytes) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        return run("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "tmpfs", directory.toString())
                ? Optional.of(new SmallDisk(directory))
                : Optional.empty();
    }

    public Path directory() {
        return directory;
    }

    public long free() {
        return directory.toFile().getUsableSpace();
    }

    /** Takes space until so many bytes are free. */
    public void leave(long bytes) throws IOException {
        byte[] page = new byte[4096];
        try (OutputStream out = Files.newOutputStream(ballast)) {
            while (free() > bytes) {
                out.write(page);
            }
        }
    }

    /** Takes so many bytes, whatever others write or delete meanwhile. */
    public void take(long bytes) throws IOException {
        Files.write(ballast, new byte[Math.toIntExact(bytes)]);
    }

    public void resize(long megabytes) throws InterruptedException {
        assertThat(run("mount", "-o", "remount,size=" + megabytes + "m", directory.toString()))
                .as("resized")
                .isTrue();
    }

    public void makeRoom() throws IOException {
        Files.deleteIfExists(ballast);
    }

    @Override
    public void close() throws Exception {
        assertThat(run("umount", directory.toString())).as("unmounted").isTrue();
    }

    private static boolean run(String... command) throws InterruptedException {
        Process process;
        try {
            process = new ProcessBuilder(command).inheritIO().start();
        } catch (IOException noSuchCommand) {
            return false;
        }
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
        return process.exitValue() == 0;
    }
}
