package io.raftify.test;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Controls cluster time in a test. It is a bean in every context that has a test member, and the nodes of a {@link RaftCluster} share
 * one. The system clock, timeouts and elections are not affected. Thread-safe.
 */
public final class TestTime {

    private static final Duration LIMIT = Duration.ofDays(365_250);

    private final Map<String, Long> skewMillis = new ConcurrentHashMap<>();
    private final DueTimers timers = new DueTimers();
    private volatile Duration advanced = Duration.ZERO;

    TestTime() {}

    /**
     * Lets time pass at once, for {@code CommandContext.time()} and {@code ClusterClock}. It cannot be undone, so later tests that
     * share the context or cluster see it too.
     *
     * @throws IllegalArgumentException if the duration is negative, or the total exceeds 1,000 years
     */
    public synchronized void advance(Duration duration) {
        if (duration.isNegative() || duration.compareTo(LIMIT.minus(advanced)) > 0) {
            throw new IllegalArgumentException("Cannot advance cluster time by " + duration
                    + ": it only moves forward, and by at most 1,000 years in total.");
        }
        advanced = advanced.plus(duration);
    }

    /**
     * Waits until every timer that is due has fired, and every effect that is due has completed or waits for its retry.
     *
     * <p>To run the retry of a failed effect, {@link #advance} by its backoff, which is one second at first.
     *
     * @throws AssertionError if that takes more than 30 seconds
     */
    public void awaitTimers() {
        awaitTimers(Duration.ofSeconds(30));
    }

    void awaitTimers(Duration timeout) {
        timers.await(timeout);
    }

    @Autowired
    void attach(ConfigurableApplicationContext context) {
        timers.add(context);
    }

    void skew(String nodeId, Duration skew) {
        if (skew.abs().compareTo(LIMIT) > 0) {
            throw new IllegalArgumentException("Cannot skew a clock by " + skew + ": the limit is 1,000 years.");
        }
        skewMillis.put(nodeId, skew.toMillis());
    }

    void clearSkews() {
        skewMillis.clear();
    }

    long wallOffsetMillis(String nodeId) {
        return advanced.toMillis() + skewMillis.getOrDefault(nodeId, 0L);
    }

    long monotonicOffsetMicros() {
        return TimeUnit.MICROSECONDS.convert(advanced);
    }
}
