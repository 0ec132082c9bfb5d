package io.raftify.replication.timers;

import io.raftify.replication.support.FailureLog;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one kind of failure of one task, at most once in ten seconds, because a million rows can fail alike. Used by one thread. */
final class TaskLog {

    private static final Logger log = LoggerFactory.getLogger(TimerRunner.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_ERROR_LENGTH = 300;

    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 100;

    private long nextAt = System.nanoTime();
    private long skipped;

    void warn(Supplier<String> message, Throwable failure) {
        long now = System.nanoTime();
        if (now - nextAt < 0) {
            skipped++;
            return;
        }
        FailureLog.warn(
                log,
                message.get()
                        + (skipped == 0
                                ? ""
                                : " " + skipped + " similar failures since the last report were not logged."),
                failure);
        nextAt = now + INTERVAL_NANOS;
        skipped = 0;
    }

    /** Replaces control characters, and halves of surrogate pairs. */
    static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cs}]", "?");
    }

    /** A short line with the exception and its root cause. The methods of an application's exception may themselves throw. */
    static String summary(Throwable failure) {
        String text;
        try {
            Throwable root = Stream.iterate(failure.getCause(), Objects::nonNull, Throwable::getCause)
                    .limit(MAX_CAUSES)
                    .reduce((outer, inner) -> inner)
                    .orElse(null);
            text = root == null
                    ? shortened(failure, MAX_ERROR_LENGTH)
                    : shortened(failure, MAX_ERROR_LENGTH / 2) + "; cause: " + shortened(root, MAX_ERROR_LENGTH / 2);
        } catch (RuntimeException | StackOverflowError unprintable) {
            text = failure.getClass().getName();
        }
        return printable(text);
    }

    private static String shortened(Throwable failure, int length) {
        String text = failure.toString();
        return text.length() <= length ? text : text.substring(0, length) + "...";
    }
}
