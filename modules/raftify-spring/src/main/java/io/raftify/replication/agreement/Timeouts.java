package io.raftify.replication.agreement;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides when a member has waited too long for one thing, and when it tries again what it has given up. Times are in milliseconds. */
final class Timeouts {

    static final long RETRY = 1_000;
    static final long LONGEST_PATIENCE = 60_000;

    /** What the time calls for. */
    enum Due {
        NOTHING,
        TIMEOUT,
        RETRY
    }

    private final long electionTimeout;

    /** Each timeout doubles this, so that a slow digest can finish at a later attempt. */
    private long patience;

    private @Nullable Object awaited;
    private long awaitedSince;
    private long timedOutAt;
    private long retriedAt;

    Timeouts(long electionTimeout) {
        this.electionTimeout = electionTimeout;
        this.patience = electionTimeout;
    }

    /**
     * Takes the time into account.
     *
     * @param awaits identifies what the member waits for; null if it waits for nothing
     * @param deploying whether a switch may still need the patience that earlier attempts have built up
     */
    Due at(long now, @Nullable Object awaits, boolean deploying) {
        if (!Objects.equals(awaits, awaited)) {
            awaited = awaits;
            awaitedSince = now;
        }
        if (awaits == null && !deploying && now - timedOutAt > LONGEST_PATIENCE) {
            patience = electionTimeout;
        }
        if (awaits != null && now - awaitedSince > patience) {
            awaitedSince = now;
            timedOutAt = now;
            retriedAt = now;
            patience = Math.min(2 * patience, LONGEST_PATIENCE);
            return Due.TIMEOUT;
        }
        if (now - retriedAt > RETRY) {
            retriedAt = now;
            return Due.RETRY;
        }
        return Due.NOTHING;
    }
}
