package io.raftify.engine;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides when entries leave the engine's memory, so that they are read from the store afterwards. Thread-safe.
 *
 * <p>The engine keeps an entry in memory until it is applied, and takes no entries while that memory is full. A member that is behind must
 * still store entries, so this class drops those that are committed and stored.
 *
 * <p>The engine drops an entry if its id is not above that of the last stored one, and compares the terms first. That is wrong after
 * entries of a lower term have replaced others: the store can still have a replaced entry at that index. So this class asks the store.
 */
final class LogMemory {

    /** A member that keeps up stays below this, and so reads no entry from its store. */
    private static final long RETAINED_BYTES = 8 << 20;

    private final NodeImpl node;
    private final EngineLog store;
    private final CommitNotices notices;
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile boolean closed;

    /** The memory has every later entry that the engine has not applied. */
    private volatile long droppedThrough;

    LogMemory(NodeImpl node, EngineLog store, CommitNotices notices) {
        this.node = node;
        this.store = store;
        this.notices = notices;
    }

    /** Call when the engine has started, because it reads none of the stored entries into its memory. */
    void started() {
        droppedThrough = store.getLastLogIndex();
    }

    /** False if the entries after that applied one certainly take at most that many bytes. Reads no entry. */
    boolean mayExceedAfter(long applied, long bytes) {
        // In this order, because a drop is noted before it happens.
        return EngineInternals.bytesInMemory(node) > bytes || applied < droppedThrough;
    }

    /** Call before the engine handles the request. The engine drops what it applies, so it must not apply ahead of a replacement. */
    void beforeAppend(AppendEntriesRequest request) {
        if (request.getEntriesCount() > 0 && request.getPrevLogIndex() < EngineInternals.lastIndex(node)) {
            long lastTerm = EngineInternals.log(node).getLastLogId(false).getTerm();
            if (request.getEntries(0).getTerm() < lastTerm) {
                notices.awaitStoreUntil(lastTerm);
            }
        }
    }

    /** To be called several times a second. Blocks while the engine's queue for the disk is full. */
    void look() {
        boolean needed = notices.awaitsStore() || EngineInternals.bytesInMemory(node) > RETAINED_BYTES;
        if (needed && checking.compareAndSet(false, true)) {
            // The index in a request is no substitute, because this log may differ from the leader's at that index.
            long committed = EngineInternals.commitIndex(node);
            afterWaitingWrites(() -> dropThrough(committed));
        }
    }

    /** Runs the task on the engine's disk thread, behind all appends and truncations that wait for it now. */
    private void afterWaitingWrites(Runnable task) {
        EngineInternals.log(node).appendEntries(new ArrayList<>(), new LogManager.StableClosure() {
            @Override
            public void run(Status status) {
                checking.set(false);
                if (status.isOk() && !closed) {
                    task.run();
                }
            }
        });
    }

    /** No later truncation can reach a committed entry. But the store can lack it, because a leader commits without its own disk. */
    private void dropThrough(long committed) {
        LogManager log = EngineInternals.log(node);
        long index = Math.min(committed, store.getLastLogIndex());
        LogEntry entry = index < log.getFirstLogIndex() ? null : store.getEntry(index);
        if (entry != null && store.readFailure() == null && entry.getId().getTerm() == log.getTerm(index)) {
            droppedThrough = Math.max(droppedThrough, index);
            LogId stored = entry.getId();
            log.setAppliedId(stored);
            notices.stored(stored);
        }
    }

    /** Call before the engine stops. The store may be closed while the disk thread still has a task. */
    void close() {
        closed = true;
    }
}
