package io.raftify.storage.table;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the progress of a long operation, by default to the log. Used by one thread at a time. */
public final class ProgressLog {

    /** The default time between two reports. */
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(ProgressLog.class);
    private static final Target LOG = new Target(log::info, INTERVAL);
    private static final ThreadLocal<Target> REDIRECTED = new ThreadLocal<>();

    private record Target(Consumer<String> lines, Duration interval) {}

    private final Target target = Objects.requireNonNullElse(REDIRECTED.get(), LOG);
    private final String operation;
    private long reportedAt = System.nanoTime();
    private long bytes;

    public ProgressLog(String operation) {
        this.operation = operation;
    }

    /** Runs work whose progress goes elsewhere, for a tool that has no log. */
    public static <T> T redirect(Consumer<String> lines, Duration interval, Supplier<T> work) {
        REDIRECTED.set(new Target(lines, interval));
        try {
            return work.get();
        } finally {
            REDIRECTED.remove();
        }
    }

    public void advance(long more) {
        long mebibytes = bytes >> 20;
        bytes += more;
        if ((bytes >> 20) > mebibytes
                && System.nanoTime() - reportedAt >= target.interval().toNanos()) {
            reportedAt = System.nanoTime();
            target.lines().accept(operation + ": " + (bytes >> 20) + " MiB so far");
        }
    }
}
