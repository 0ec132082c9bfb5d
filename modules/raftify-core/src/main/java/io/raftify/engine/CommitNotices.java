package io.raftify.engine;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.entity.LogId;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Tells the apply thread how far the log is committed, and never waits for that thread. Thread-safe.
 *
 * <p>The engine puts a notice for each commit into the queue of the apply thread. A change of the leader takes a slot of the same queue,
 * under the engine's lock. So a member with a full queue could neither vote nor store entries. This class holds notices back while the
 * queue is nearly full. The newest notice covers all earlier ones.
 */
final class CommitNotices {

    /** These slots stay free for changes of the leader and for {@link SnapshotRequests}. */
    private static final int SPARE_SLOTS = 2_048;

    private static final Method HAS_CAPACITY =
            EngineInternals.method(FSMCaller.class, "hasAvailableCapacity", int.class);
    private static final Method ON_COMMITTED = EngineInternals.method(FSMCaller.class, "onCommitted", long.class);

    private @Nullable FSMCaller queue;
    private long committed;
    private long passed;

    /** See {@link #awaitStoreUntil}; 0 if the notices do not wait for the store. */
    private long awaitedTerm;

    /** The last committed entry that is known to be in the store. */
    private long stored;

    /** Returns what the engine's ballot box must call instead of the queue. */
    synchronized FSMCaller before(FSMCaller applyQueue) {
        queue = applyQueue;
        return (FSMCaller) Proxy.newProxyInstance(
                FSMCaller.class.getClassLoader(), new Class<?>[] {FSMCaller.class}, (proxy, method, arguments) -> {
                    if (method.equals(HAS_CAPACITY)) {
                        return true;
                    }
                    if (method.equals(ON_COMMITTED)) {
                        committed((Long) arguments[0]);
                        return true;
                    }
                    return EngineInternals.forward(applyQueue, method, arguments);
                });
    }

    private synchronized void committed(long index) {
        committed = Math.max(committed, index);
        passOn();
    }

    /** Passes the newest notice on if the queue has room. Call this periodically, because no further commit may follow. */
    synchronized void passOn() {
        long index = awaitsStore() ? Math.min(committed, stored) : committed;
        if (index > passed && queue != null && queue.hasAvailableCapacity(SPARE_SLOTS)) {
            passed = index;
            queue.onCommitted(index);
        }
    }

    /** Passes on only {@linkplain #stored stored} entries, until the store has a committed entry of at least that term. */
    synchronized void awaitStoreUntil(long term) {
        awaitedTerm = Math.max(awaitedTerm, term);
    }

    synchronized boolean awaitsStore() {
        return awaitedTerm != 0;
    }

    /** The store has this committed entry and all earlier ones, and will keep them. */
    synchronized void stored(LogId entry) {
        stored = Math.max(stored, entry.getIndex());
        if (entry.getTerm() >= awaitedTerm) {
            awaitedTerm = 0;
        }
        passOn();
    }
}
