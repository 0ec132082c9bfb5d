package io.raftify.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A JVM that a test starts, signals and restarts. The output of every run is appended to one log. Any thread may ask for its state, but
 * only one at a time may change it.
 *
 * <p>This class needs only the JDK, because the drills run without test libraries.
 */
@NullMarked
public final class JavaProcess implements AutoCloseable {

    private static final Duration SIGNAL_TIMEOUT = Duration.ofMinutes(2);

    private final Path log;
    private final Duration exitTimeout;
    private volatile @Nullable Process process;
    private volatile boolean paused;

    public JavaProcess(Path log, Duration exitTimeout) {
        this.log = log;
        this.exitTimeout = exitTimeout;
    }

    public JavaProcess start(ProcessBuilder command) {
        try {
            process = command.redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        paused = false;
        return this;
    }

    public Path log() {
        return log;
    }

    public boolean isAlive() {
        Process current = process;
        return current != null && current.isAlive();
    }

    public boolean isPaused() {
        return paused;
    }

    /** The JVM's process id, also if the command starts it through a wrapper that waits for it. */
    public long pid() {
        Process current = started();
        return current.descendants().findFirst().map(ProcessHandle::pid).orElse(current.pid());
    }

    /** Completes when the current run has ended. */
    CompletableFuture<?> onExit() {
        return started().onExit();
    }

    public int exitCode() {
        return started().exitValue();
    }

    /** Sends SIGSTOP. The threads may run for some more milliseconds. */
    public void pause() {
        paused = true;
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
        paused = false;
    }

    /** Sends SIGTERM, without waiting. */
    public void terminate() {
        Process current = process;
        if (current != null) {
            current.destroy();
        }
    }

    /** Sends SIGKILL, without waiting, so that several processes can die at the same moment. */
    public void kill() {
        Process current = process;
        if (current != null) {
            current.destroyForcibly();
        }
    }

    /** Returns true at once if the process was never started. */
    public boolean exitsWithin(Duration timeout) throws InterruptedException {
        Process current = process;
        return current == null || current.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    public void awaitExit() {
        Process current = process;
        if (current != null && !awaitExit(current, exitTimeout)) {
            throw new IllegalStateException("A process did not exit within " + exitTimeout + ". See " + log);
        }
    }

    /** Kills the process and waits for its exit. It can be started again. */
    @Override
    public void close() {
        kill();
        awaitExit();
    }

    private Process started() {
        return Objects.requireNonNull(process, "The process was never started.");
    }

    private void signal(String name) {
        String command = "kill -" + name + " " + pid();
        try {
            Process shell = new ProcessBuilder("sh", "-c", command).start();
            if (!awaitExit(shell, SIGNAL_TIMEOUT) || shell.exitValue() != 0) {
                shell.destroyForcibly();
                throw new IllegalStateException(command + " failed. If the process has exited, see " + log);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static boolean awaitExit(Process process, Duration timeout) {
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for process " + process.pid(), interrupted);
        }
    }
}
