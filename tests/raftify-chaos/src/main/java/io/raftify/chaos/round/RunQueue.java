package io.raftify.chaos.round;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The scheduler prefers threads that mostly sleep, so a thread that computes can wait much longer for a core than {@link Hiccups} shows. */
@NullMarked
final class RunQueue {

    /** Its second number is the time on a run queue, in nanoseconds. */
    private static final Path STATISTICS = Path.of("/proc/thread-self/schedstat");

    private static final boolean MEASURED = Files.isReadable(STATISTICS);

    private RunQueue() {}

    /** How long the current thread has waited for a core since it started; zero if the system does not report that. */
    static Duration waited() {
        try {
            return MEASURED
                    ? Duration.ofNanos(
                            Long.parseLong(Files.readString(STATISTICS).split(" ", -1)[1]))
                    : Duration.ZERO;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
