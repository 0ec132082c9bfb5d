package io.raftify.replication.journal;

import org.jspecify.annotations.NullMarked;

/**
 * As many entries as one command removes, and as one batch sends besides the rest of its last command. It goes by the sizes in the stamps,
 * so two builds end a step at the same entry even if they serialize its value differently. The limits are part of the stored format.
 */
@NullMarked
final class Step {

    static final int MAX_ENTRIES = 1_000;
    private static final long MAX_BYTES = 4 << 20;

    private int entries;
    private long bytes;

    /** Always true for the first entry. */
    boolean hasRoom() {
        return entries < MAX_ENTRIES && bytes < MAX_BYTES;
    }

    void count(Stamp entry) {
        entries++;
        bytes += entry.size();
    }
}
