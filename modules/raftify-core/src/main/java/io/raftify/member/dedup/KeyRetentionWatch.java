package io.raftify.member.dedup;

import io.raftify.node.KeyPolicy;
import io.raftify.seam.KeyBudget;
import io.raftify.seam.KeyRetention;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports how long idempotency keys are retained, and warns when they lack space. Thread-safe. */
public final class KeyRetentionWatch {

    private static final Logger log = LoggerFactory.getLogger(KeyRetentionWatch.class);
    private static final int CHECKS_BETWEEN_WARNINGS = 60;

    private final String self;
    private final Supplier<KeyStore> current;
    private final LongSupplier clusterMillis;
    private final Count evicted = new Count();
    private final Count rejected = new Count();
    private final Count dropped = new Count();
    private KeyStore keys;

    /** @param current returns another object after a snapshot was restored */
    public KeyRetentionWatch(String self, Supplier<KeyStore> current, LongSupplier clusterMillis) {
        this.self = self;
        this.current = current;
        this.clusterMillis = clusterMillis;
        this.keys = current.get();
    }

    private KeyStore.Usage usage() {
        KeyStore now = current.get();
        if (!now.equals(keys)) {
            KeyStore.Usage last = keys.usage();
            evicted.beforeRestore += last.evictedEarly();
            rejected.beforeRestore += last.budget().rejectedCalls();
            dropped.beforeRestore += last.budget().droppedResults();
            keys = now;
        }
        return keys.usage();
    }

    public synchronized KeyRetention retention() {
        KeyStore.Usage usage = usage();
        long age = usage.oldestSince() == 0 ? 0 : Math.max(0, clusterMillis.getAsLong() - usage.oldestSince());
        return new KeyRetention(usage.keys(), Duration.ofMillis(age), evicted.beforeRestore + usage.evictedEarly());
    }

    public synchronized KeyBudget budget() {
        KeyBudget budget = usage().budget();
        return new KeyBudget(
                budget.policy(),
                budget.capacity(),
                budget.resultBytes(),
                rejected.beforeRestore + budget.rejectedCalls(),
                dropped.beforeRestore + budget.droppedResults());
    }

    /** For how many milliseconds a key has been waiting for an entry to remove it; 0 if none is. */
    public long overdueMillis() {
        long due = current.get().nextRemoval();
        return due == Long.MAX_VALUE ? 0 : Math.max(0, clusterMillis.getAsLong() - due);
    }

    /** To be called once a second. */
    public synchronized void check() {
        KeyRetention retention = retention();
        KeyBudget budget = budget();
        KeyPolicy policy = budget.policy();
        String action = policy == null
                ? "Use keys on fewer calls, or run 'raftify upgrade' to keep them on disk"
                : "Use keys on fewer calls, or raise the budget with 'raftify keys --budget'";
        evicted.report(
                retention.evictedEarly(),
                count -> log.warn(
                        "Member {} evicted {} idempotency keys before they were {} old: all commands share a capacity of {} keys."
                                + " The oldest remaining key is {} s old, and a later retry is applied again. {}",
                        self,
                        count,
                        policy == null || policy.retention().equals(KeyedOutcomes.KEPT)
                                ? "a day"
                                : policy.retention().toSeconds() + " s",
                        budget.capacity(),
                        retention.oldestAge().toSeconds(),
                        action));
        rejected.report(
                budget.rejectedCalls(),
                count -> log.warn(
                        "Member {} rejected {} calls with new idempotency keys: the budget holds {} keys, and all are younger than"
                                + " the guaranteed minimum. {}",
                        self,
                        count,
                        budget.capacity(),
                        action));
        dropped.report(
                budget.droppedResults(),
                count -> log.warn(
                        "Member {} dropped the results of {} idempotency keys for lack of space. A retry is not applied again, but"
                                + " gets OutcomeUnknownException. {}",
                        self,
                        count,
                        action));
    }

    /** Events of one kind, which are logged at most once a minute. */
    private static final class Count {
        private long beforeRestore;
        private long logged;
        private int checksToSkip;

        void report(long total, LongConsumer warning) {
            if (checksToSkip > 0) {
                checksToSkip--;
            } else if (total > logged) {
                warning.accept(total - logged);
                logged = total;
                checksToSkip = CHECKS_BETWEEN_WARNINGS;
            }
        }
    }
}
