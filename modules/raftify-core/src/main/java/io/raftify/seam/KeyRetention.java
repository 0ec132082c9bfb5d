package io.raftify.seam;

import java.time.Duration;

/**
 * The idempotency keys that a member retains. All commands share one capacity.
 *
 * @param keys how many are retained
 * @param oldestAge the age of the oldest by cluster time, not counting short-lived keys; zero if there is none
 * @param evictedEarly how many were evicted before their retention ended, in the entries applied since this member started
 */
public record KeyRetention(int keys, Duration oldestAge, long evictedEarly) {

    /** Of a member that is not running. */
    public static final KeyRetention NONE = new KeyRetention(0, Duration.ZERO, 0);
}
