package io.raftify.member;

import io.raftify.node.KeyRetention;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports how long idempotency keys are retained, and warns when they are evicted early. Thread-safe. */
final class KeyRetentionWatch {

    private static final Logger log = LoggerFactory.getLogger(KeyRetentionWatch.class);
    private static final int CHECKS_BETWEEN_WARNINGS = 60;

    private final String self;
    private final Supplier<KeyedOutcomes> current;
    private final LongSupplier clusterMillis;
    private KeyedOutcomes keys;
    private long evictedBeforeRestore;
    private long evictionsLogged;
    private int checksToSkip;

    /** @param current returns another object after a snapshot was restored */
    KeyRetentionWatch(String self, Supplier<KeyedOutcomes> current, LongSupplier clusterMillis) {
        this.self = self;
        this.current = current;
        this.clusterMillis = clusterMillis;
        this.keys = current.get();
    }

    synchronized KeyRetention retention() {
        KeyedOutcomes now = current.get();
        if (!now.equals(keys)) {
            evictedBeforeRestore += keys.usage().evictedEarly();
            keys = now;
        }
        KeyedOutcomes.Usage usage = keys.usage();
        long age = usage.keys() == 0 ? 0 : Math.max(0, clusterMillis.getAsLong() - usage.oldestSince());
        return new KeyRetention(usage.keys(), Duration.ofMillis(age), evictedBeforeRestore + usage.evictedEarly());
    }

    /** To be called once a second. */
    synchronized void check() {
        KeyRetention retention = retention();
        if (checksToSkip > 0) {
            checksToSkip--;
        } else if (retention.evictedEarly() > evictionsLogged) {
            log.warn(
                    "Member {} evicted {} idempotency keys before they were a day old: all commands share a capacity of {} keys."
                            + " The oldest remaining key is {} s old, and a later retry is applied again. Use keys on fewer"
                            + " calls, or record in the replicated state which requests were processed",
                    self,
                    retention.evictedEarly() - evictionsLogged,
                    KeyedOutcomes.MOST,
                    retention.oldestAge().toSeconds());
            evictionsLogged = retention.evictedEarly();
            checksToSkip = CHECKS_BETWEEN_WARNINGS;
        }
    }
}
