package io.raftify.client;

import java.time.Duration;
import java.util.UUID;

/** Idempotency keys for commands that have none, since each retry would otherwise be applied. Internal to raftify. */
public final class RetryKeys {

    /** Members may drop a key with this prefix after five minutes. */
    private static final String SHORT_LIVED_PREFIX = "raftify-retry:";

    private static final Duration SHORT_LIVED_TIMEOUT = Duration.ofMinutes(2);

    private RetryKeys() {}

    /** Returns a key that members keep while a command can be sent, which is for this long. */
    public static String next(Duration timeout) {
        return (timeout.compareTo(SHORT_LIVED_TIMEOUT) <= 0 ? SHORT_LIVED_PREFIX : "") + UUID.randomUUID();
    }
}
