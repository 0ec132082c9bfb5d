package io.raftify.client;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Limits how often one client repeats calls that were refused for overload. A refusal costs the members processor time too, so unlimited
 * retries can keep a cluster overloaded after the burst has ended. Each success pays for one retry. Thread-safe.
 */
@NullMarked
final class RetryBudget {

    static final int MAX_RETRIES = 1_024;

    /** Without any success, a client still makes 50 retries a second. */
    private static final long NANOS_PER_RETRY = TimeUnit.MILLISECONDS.toNanos(20);

    private long retries = MAX_RETRIES;
    private long refilledAt;

    RetryBudget(long now) {
        this.refilledAt = now;
    }

    synchronized void succeeded() {
        retries = Math.min(retries + 1, MAX_RETRIES);
    }

    /** Returns whether a retry may be made now, and counts it. */
    synchronized boolean take(long now) {
        long earned = Math.max(0, now - refilledAt) / NANOS_PER_RETRY;
        refilledAt += earned * NANOS_PER_RETRY;
        retries = Math.min(retries + earned, MAX_RETRIES);
        if (retries == 0) {
            return false;
        }
        retries--;
        return true;
    }
}
