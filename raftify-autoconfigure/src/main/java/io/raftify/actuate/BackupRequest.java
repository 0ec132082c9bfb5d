package io.raftify.actuate;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** One request for a backup, which may take several. Its number tells a continuation from a new backup. */
final class BackupRequest {

    /** JavaScript reads larger numbers inexactly. */
    private static final long NUMBERS = 1L << 53;

    /** The body of a response 200. */
    record Written(String name) {}

    private final BackupTrigger trigger;
    private final long number;

    /** Creates a new request, or continues the one with that number. */
    BackupRequest(BackupTrigger trigger, @Nullable Long continued) {
        this.trigger = trigger;
        this.number =
                continued != null ? continued : ThreadLocalRandom.current().nextLong(1, NUMBERS);
    }

    CompletableFuture<Written> begin(@Nullable String nodeId, Duration timeout) {
        if (nodeId != null) {
            throw new IllegalArgumentException("the leader writes a backup, so the request takes no 'nodeId'");
        }
        if (number < 1) {
            throw new IllegalArgumentException("'index' must be at least 1, but is " + number);
        }
        return trigger.backUpNow(number, timeout).thenApply(Written::new);
    }

    /** The body of a response 503. */
    Map<String, Object> unfinished(String reason) {
        return Map.of("detail", reason, "index", number);
    }
}
