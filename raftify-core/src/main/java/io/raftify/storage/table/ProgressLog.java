package io.raftify.storage.table;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the progress of a long operation every ten seconds. Used by one thread. */
final class ProgressLog {

    private static final Logger log = LoggerFactory.getLogger(ProgressLog.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String operation;
    private long loggedAt = System.nanoTime();
    private long bytes;

    ProgressLog(String operation) {
        this.operation = operation;
    }

    void advance(long more) {
        long mebibytes = bytes >> 20;
        bytes += more;
        if ((bytes >> 20) > mebibytes && System.nanoTime() - loggedAt > INTERVAL_NANOS) {
            loggedAt = System.nanoTime();
            log.info("{}: {} MiB so far", operation, bytes >> 20);
        }
    }
}
