package io.raftify.member.standby;

import io.raftify.member.wire.CopyHeader;
import io.raftify.seam.Referee;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** What one copy and its rounds have fetched. Any thread may call {@link #size}. The other methods belong to the copying thread. */
final class CopyTraffic {

    /** Differences stay in the heap until the next checkpoint. */
    static final long LIMIT = Runtime.getRuntime().maxMemory() / 8;

    private final AtomicLong fetched = new AtomicLong();

    /** The peer's large tables that this member now has whole. */
    private final Set<String> wholeTables = new HashSet<>();

    private volatile Duration withoutRounds = Duration.ZERO;
    private long heapLeft = LIMIT;

    Referee.CopySize size() {
        return new Referee.CopySize(fetched.get(), LIMIT, withoutRounds);
    }

    /** The rows that stay in tables, as large as they would be in the heap. */
    long fetched() {
        return fetched.get();
    }

    void addFetched(long bytes) {
        fetched.addAndGet(bytes);
    }

    /** The room for further differences. The rounds share it, because no checkpoint lies between them. */
    long heapLeft() {
        return heapLeft;
    }

    void addToHeap(long bytes) {
        heapLeft -= bytes;
    }

    boolean hasWhole(String table) {
        return wholeTables.contains(table);
    }

    /** Whether the peer can no longer list its changes to a large table that this member already has whole. */
    boolean needsWholeAgain(CopyHeader offered) {
        return offered.getTablesMap().entrySet().stream()
                .anyMatch(table -> table.getValue() == CopyHeader.Changes.UNKNOWN && hasWhole(table.getKey()));
    }

    /** Returns whether any of these tables is new. */
    boolean addWhole(Set<String> tables) {
        return wholeTables.addAll(tables);
    }

    void beginRounds(Duration ofCopy) {
        withoutRounds = ofCopy;
    }
}
