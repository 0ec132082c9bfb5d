package io.raftify.engine;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.LogManager;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Delays compaction. When the engine's log learns of a snapshot, it drops the entries up to the previous one. So it learns of this
 * member's own snapshots only once no peer needs those entries.
 */
final class RetainedLog {

    private static final int MAX_WITHHELD = 1_024;

    private final Deque<SnapshotMeta> withheld = new ArrayDeque<>();
    private @Nullable LogManager log;
    private long announced;
    private long needed = Long.MAX_VALUE;
    private long loaded;
    private long newest;

    /** A loaded snapshot may replace the log, so it is never withheld. */
    synchronized void loaded(long index) {
        loaded = index;
        withheld.clear();
    }

    /** Replaces {@link LogManager#setSnapshot}. */
    synchronized void setSnapshot(LogManager engineLog, SnapshotMeta meta) {
        log = engineLog;
        if (withheld.size() == MAX_WITHHELD) {
            withheld.removeLast();
        }
        withheld.add(meta);
        newest = meta.getLastIncludedIndex();
        announce(meta.getLastIncludedIndex() == loaded ? Long.MAX_VALUE : needed);
    }

    synchronized long newest() {
        return newest;
    }

    synchronized void retain(long index) {
        needed = index;
        announce(index);
    }

    /**
     * Replaces {@link LogManager#clearBufferedLogs}, which a second snapshot at the same index calls. During the first batch after a
     * snapshot, the engine mistakes any request for that.
     */
    synchronized void compact(LogManager engineLog, long appliedIndex) {
        if (appliedIndex <= newest) {
            compactToNewest(engineLog);
        }
    }

    /** Drops all entries that this member's newest snapshot covers, even if a peer needs them. */
    synchronized void compactToNewest(LogManager engineLog) {
        announce(Long.MAX_VALUE);
        engineLog.clearBufferedLogs();
    }

    private void announce(long kept) {
        while (log != null && !withheld.isEmpty() && announced < kept) {
            SnapshotMeta next = withheld.remove();
            announced = next.getLastIncludedIndex();
            log.setSnapshot(next);
        }
    }
}
