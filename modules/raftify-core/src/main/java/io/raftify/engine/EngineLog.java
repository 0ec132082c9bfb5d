package io.raftify.engine;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.seam.TimingListener;
import io.raftify.storage.MemberStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The store's log as the engine sees it: a failed read returns a placeholder instead of throwing.
 *
 * <p>The engine does not survive an exception while it looks up a term. {@code Replicator} keeps its lock, which
 * deadlocks the node, {@code FSMCallerImpl} applies its batch again, and {@code SnapshotExecutorImpl} waits forever.
 * Null is no better, because it means term 0.
 *
 * <p>A placeholder has no effect. The store has failed by then, so nothing is written or sent any more, and
 * {@link EngineStateMachine} neither applies entries nor takes snapshots after a {@link #readFailure}.
 */
final class EngineLog implements LogStorage {

    /** Matches the term of no real entry. */
    private static final long UNKNOWN_TERM = -1;

    private final MemberStore store;
    private final LogStorage log;
    private final TimingListener timings;
    private volatile @Nullable String readFailure;

    EngineLog(MemberStore store, TimingListener timings) {
        this.timings = timings;
        this.store = store;
        this.log = store.log();
    }

    /** Why the engine was given a placeholder; null if it never was. */
    @Nullable String readFailure() {
        return readFailure;
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        try {
            return log.getEntry(index);
        } catch (LogEntryCorruptedException unreadable) {
            String failure = store.failure();
            if (failure == null) {
                throw unreadable; // This member still talks to its peers, so a placeholder could reach them.
            }
            readFailure = failure;
            LogEntry placeholder = new LogEntry(EntryType.ENTRY_TYPE_DATA);
            placeholder.setId(new LogId(index, UNKNOWN_TERM));
            return placeholder;
        }
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    @Override
    public boolean init(LogStorageOptions options) {
        return log.init(options);
    }

    @Override
    public void shutdown() {
        log.shutdown();
    }

    @Override
    public long getFirstLogIndex() {
        return log.getFirstLogIndex();
    }

    @Override
    public long getLastLogIndex() {
        return log.getLastLogIndex();
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return log.appendEntry(entry);
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        long start = System.nanoTime();
        int appended = log.appendEntries(entries);
        if (appended > 0) {
            timings.timed(TimingListener.Step.FSYNC, System.nanoTime() - start);
        }
        return appended;
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        return log.truncatePrefix(firstIndexKept);
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return log.truncateSuffix(lastIndexKept);
    }

    @Override
    public boolean reset(long nextLogIndex) {
        return log.reset(nextLogIndex);
    }
}
