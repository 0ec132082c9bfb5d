package io.raftify.member.overload;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how long a commit takes, by comparing the leader's last index with its commit index. The time until a command is answered would
 * include the work ahead of it. All times are in nanoseconds. Not thread-safe.
 */
@NullMarked
public final class CommitTime {

    private static final int SAMPLES = 5;
    private static final int MAX_UNCOMMITTED = 1_024;

    private record Seen(long index, long at) {}

    private final Deque<Seen> uncommitted = new ArrayDeque<>();

    // For each recent commit, the waits of its newest entry and of its oldest one.
    private final long[] shortestWaits = new long[SAMPLES];
    private final long[] longestWaits = new long[SAMPLES];

    private int nextSample;
    private long lastSeen;
    private long usual;
    private long longest;

    /** To be called every few milliseconds while entries are under way. */
    public void look(long now, long lastIndex, long commitIndex) {
        if (lastIndex > lastSeen && uncommitted.size() < MAX_UNCOMMITTED) {
            uncommitted.add(new Seen(lastIndex, now));
        }
        lastSeen = lastIndex;
        if (isOldestCommitted(commitIndex)) {
            longestWaits[nextSample] = now - uncommitted.element().at();
            while (isOldestCommitted(commitIndex)) {
                shortestWaits[nextSample] = now - uncommitted.remove().at();
            }
            nextSample = (nextSample + 1) % SAMPLES;
            long[] sorted = shortestWaits.clone();
            Arrays.sort(sorted);
            usual = sorted[SAMPLES / 2];
        }
        longest = uncommitted.isEmpty() ? 0 : now - uncommitted.element().at();
        for (long wait : longestWaits) {
            longest = Math.max(longest, wait);
        }
    }

    private boolean isOldestCommitted(long commitIndex) {
        return !uncommitted.isEmpty() && uncommitted.element().index() <= commitIndex;
    }

    /** No look follows for a while, so the open measurements would be too long. */
    public void pause() {
        uncommitted.clear();
    }

    /** The median of the recent commits. One stall does not change it. */
    long usual() {
        return usual;
    }

    /** The longest time that an entry has recently waited for its commit, or is waiting now. */
    long longest() {
        return longest;
    }
}
