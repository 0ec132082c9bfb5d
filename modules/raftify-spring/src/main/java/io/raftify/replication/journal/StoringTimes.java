package io.raftify.replication.journal;

import io.raftify.replication.StoredMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Tells how long the receiver has had an entry. The map has about {@value #PERIODS} rows, so an entry stays at most that fraction of
 * {@code keepMillis} too long. These rules are part of the stored format.
 *
 * @param times for the number of an entry, a time at which the receiver had that entry and all earlier ones
 */
@NullMarked
record StoringTimes(StoredMap<Long, Long> times, long keepMillis) {

    private static final int PERIODS = 64;

    /** The receiver's position has changed between these two numbers, or has stayed the same. */
    void moved(long from, long to, long now) {
        if (to < from) {
            times.tailMap(to, false).clear();
            times.putIfAbsent(to, now);
        } else if (to > from) {
            Map.Entry<Long, Long> latest = times.lastEntry();
            if (latest != null && periodOf(latest.getValue()) == periodOf(now)) {
                times.remove(latest.getKey());
            }
            times.put(to, now);
        }
    }

    private long periodOf(long time) {
        return time / (keepMillis / PERIODS + 1);
    }

    /** Returns the number of the last entry that need not be kept any longer, and forgets the times of earlier ones. */
    long expiredUpTo(long removed, long now) {
        long expired = removed;
        for (Map.Entry<Long, Long> stored : times.entrySet()) {
            if (now - stored.getValue() < keepMillis) {
                break;
            }
            expired = Math.max(expired, stored.getKey());
        }
        times.headMap(expired, false).clear();
        return expired;
    }
}
