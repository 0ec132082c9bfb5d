package io.raftify.member.dedup;

import io.raftify.member.wire.ClientStamp;
import io.raftify.member.wire.Entry;
import io.raftify.node.KeyPolicy;
import org.jspecify.annotations.NullMarked;

/**
 * Decides on the leader whether an earlier attempt of a client's command would still be recognized when this one is applied. Keys are
 * evicted oldest first, so the number of entries and the time since the first attempt bound what can have happened to its key.
 */
@NullMarked
public final class RetryWindow {

    public static final String EXPIRED =
            "the cluster no longer knows whether an earlier attempt of this call was applied."
                    + " Read the state before calling it again";

    /** A tenth of each limit is left for the entries that the log has not indexed yet, and for the error of the client's time. */
    private static final double SHARE = 0.9;

    private RetryWindow() {}

    /**
     * Returns whether the entry, which has a client's stamp and a key, may follow the last one in the log.
     *
     * @param keys as of {@code appliedIndex} or later
     */
    public static boolean admits(Entry entry, KeyStore.Usage keys, long appliedIndex, long lastIndex, long nowMillis) {
        ClientStamp first = entry.getClient();
        long entries = lastIndex - first.getSince();
        long age = first.getSinceMillis() == 0 ? 0 : Math.max(0, nowMillis - first.getSinceMillis());
        long capacity = keys.budget().capacity();
        boolean displaced = isNear(entries, capacity);
        long mostKeys = keys.keys() + lastIndex - appliedIndex;

        KeyPolicy policy = keys.budget().policy();
        if (policy == null) {
            return !(displaced && isNear(mostKeys, capacity)) && !isNear(age, KeyedOutcomes.KEPT.toMillis());
        }
        // The store may have been full in between, although keys have expired since.
        boolean wasFull = isNear(mostKeys + entries * StoredKeys.STEPS_PER_ENTRY, capacity);
        if (entry.getKey().getShortLived()
                && isNear(age, StoredKeys.SHORT_RETENTION.toMillis())
                && (wasFull || isNear(entries, StoredKeys.SHORT_LIVED_RESERVE))) {
            return false;
        }
        return !(displaced && isNear(age, policy.minimum().toMillis()))
                && !isNear(age, policy.retention().toMillis());
    }

    private static boolean isNear(long value, long limit) {
        return value >= limit * SHARE;
    }
}
