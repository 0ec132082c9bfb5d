package io.raftify.testing;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A process that a test starts, signals and restarts. The output of every run is appended to one log. Any thread may ask for its state, but
 * only one at a time may change it.
 *
 * <p>This class needs only the JDK, because the drills run without test libraries.
 */
@NullMarked
public final class ChildProcess implements AutoCloseable {

    private static final Duration SIGNAL_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration LINE_TIMEOUT = Duration.ofMinutes(3);

    /** The interval is short, so that a test can kill the process right after a line. */
    private static final Duration LINE_POLL_INTERVAL = Duration.ofMillis(1);

    private final Path log;
    private final LogLines lines;
    private final Duration exitTimeout;
    private volatile @Nullable Process process;
    private volatile boolean paused;

    public ChildProcess(Path log, Duration exitTimeout) {
        this.log = log;
        this.lines = new LogLines(log);
        this.exitTimeout = exitTimeout;
    }

    public ChildProcess start(ProcessBuilder command) {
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

    /** Waits for the next line with the prefix. If the process ends without one, prints the skipped lines and returns null. */
    public @Nullable String lineStartingWith(String prefix) {
        StringBuilder skipped = new StringBuilder();
        long deadline = System.nanoTime() + LINE_TIMEOUT.toNanos();
        while (deadline - System.nanoTime() > 0) {
            // This comes first, because the process can write its last line and end between the two steps.
            boolean ended = !isAlive();
            String line = lines.poll();
            if (line != null) {
                if (line.startsWith(prefix)) {
                    return line;
                }
                skipped.append(line).append('\n');
            } else if (ended) {
                System.out.print(skipped);
                return null;
            } else {
                awaitExit(started(), LINE_POLL_INTERVAL);
            }
        }
        throw new IllegalStateException(
                "A process wrote no line '" + prefix + "' within " + LINE_TIMEOUT + ". It wrote:\n" + skipped);
    }

    /** Waits for the next line with the prefix, and fails if the process ends without one. */
    public String awaitLine(String prefix) {
        String line = lineStartingWith(prefix);
        if (line == null) {
            throw new IllegalStateException("A process ended without a line '" + prefix + "'. See " + log);
        }
        return line;
    }

    /** Writes a line to the standard input of the process. */
    public void tell(String line) throws IOException {
        OutputStream input = started().getOutputStream();
        input.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        input.flush();
    }

    public boolean isAlive() {
        Process current = process;
        return current != null && current.isAlive();
    }

    public boolean isPaused() {
        return paused;
    }

    /** The program's process id, also if the command starts it through a wrapper that waits for it. */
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

    /** Sends SIGKILL to the processes that this one has started, such as the browser of a driver. */
    public void killDescendants() {
        started().descendants().forEach(ProcessHandle::destroyForcibly);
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

    /** Sends a signal, such as {@code TTOU}. */
    public void signal(String name) {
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
