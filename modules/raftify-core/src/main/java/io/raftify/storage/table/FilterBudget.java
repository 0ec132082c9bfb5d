package io.raftify.storage.table;

import org.jspecify.annotations.Nullable;

/** Limits the heap that {@link KeyFilter}s take together. Thread-safe. */
final class FilterBudget {

    /** For all members and block files of this process. */
    static final FilterBudget OF_PROCESS = new FilterBudget(Runtime.getRuntime().maxMemory() / 32);

    /** Half of the budget, so that a filter can serve lookups while its replacement is built. */
    private final int maxWords;

    private long freeWords;

    FilterBudget(long bytes) {
        this.freeWords = bytes / Long.BYTES;
        this.maxWords = Math.clamp(freeWords / 2, 1, 1 << 30);
    }

    /** A filter for that many keys, or the largest one that is allowed. Returns null while other filters hold its space. */
    synchronized @Nullable KeyFilter create(long keys) {
        int words = Math.clamp(keys / KeyFilter.KEYS_PER_WORD, 1, maxWords);
        if (words > freeWords) {
            return null;
        }
        KeyFilter filter = new KeyFilter(words);
        freeWords -= words;
        return filter;
    }

    boolean isLargest(KeyFilter filter) {
        return filter.words() == maxWords;
    }

    synchronized void release(@Nullable KeyFilter filter) {
        if (filter != null) {
            freeWords += filter.words();
        }
    }
}
