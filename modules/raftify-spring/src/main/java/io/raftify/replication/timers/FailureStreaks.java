package io.raftify.replication.timers;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Knows since when the effects of each task have only failed on this leader. Thread-safe. */
final class FailureStreaks {

    /** A shorter outage needs no operator, because the backoff is still short. */
    static final Duration NOTICE_AFTER = Duration.ofSeconds(30);

    private final Map<String, Long> firstFailures = new ConcurrentHashMap<>();

    void failed(String task, long nanoTime) {
        firstFailures.putIfAbsent(task, nanoTime);
    }

    void succeeded(String task) {
        firstFailures.remove(task);
    }

    void endIf(Predicate<String> task) {
        firstFailures.keySet().removeIf(task);
    }

    void endAll() {
        firstFailures.clear();
    }

    /** Null unless the task has failed for long enough. It omits the error, which can quote application data. */
    @Nullable String notice(String task, long nanoTime) {
        Long since = firstFailures.get(task);
        if (since == null || nanoTime - since < NOTICE_AFTER.toNanos()) {
            return null;
        }
        return "The effect '" + task + "' has only failed on this leader for at least " + NOTICE_AFTER.toSeconds()
                + " s. 'raftify timers' shows its errors. If other members can reach the receiver, make one of them the leader with"
                + " 'raftify transfer'. Otherwise repair the receiver. Then run 'raftify timers retry --task " + task
                + " --all-failed'.";
    }
}
