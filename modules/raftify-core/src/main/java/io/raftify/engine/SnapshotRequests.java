package io.raftify.engine;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.SaveSnapshotClosure;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.raftify.member.common.MemberThreads;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Lets the apply thread take a requested snapshot between two entries. The engine queues the request behind all committed entries,
 * whose changes need not fit the heap.
 */
final class SnapshotRequests {

    private static final int SPARE_SLOTS = 1_024;

    private final AtomicReference<@Nullable Request> waiting = new AtomicReference<>();
    private volatile @Nullable FSMCaller queue;

    void watch(FSMCaller caller) {
        queue = caller;
    }

    /** The engine's applied index, read without its lock. It includes entries without a command. */
    long appliedIndex() {
        FSMCaller caller = queue;
        return caller == null ? 0 : caller.getLastAppliedIndex();
    }

    /** Replaces {@link FSMCaller#onSnapshotSave}. The engine has one request at a time. */
    boolean submit(FSMCaller caller, SaveSnapshotClosure done) {
        Request request = new Request(caller, done);
        waiting.set(request);
        if (caller.hasAvailableCapacity(SPARE_SLOTS)) {
            request.enqueue();
        } else {
            // A full queue blocks, and this thread holds a lock without which no snapshot can end.
            MemberThreads.factory("snapshot-request")
                    .newThread(request::enqueue)
                    .start();
        }
        return true;
    }

    /** Takes the requested snapshot, if any. The iterator's current entry must have been applied. */
    void serve(Iterator entries) {
        Request request = waiting.get();
        // Commit even without a request: the engine makes none while its applied index is that of the last snapshot.
        if (entries.commit() && request != null && waiting.compareAndSet(request, null)) {
            request.caller.onSnapshotSaveSync(request.done);
        }
    }

    /** The place in the queue, which has no effect if the request was served earlier. */
    private final class Request implements SaveSnapshotClosure {

        private final FSMCaller caller;
        private final SaveSnapshotClosure done;
        private volatile boolean started;

        Request(FSMCaller caller, SaveSnapshotClosure done) {
            this.caller = caller;
            this.done = done;
        }

        void enqueue() {
            if (!caller.onSnapshotSave(this)) {
                run(new Status(RaftError.EHOSTDOWN, "The member is closing"));
            }
        }

        @Override
        public @Nullable SnapshotWriter start(SnapshotMeta meta) {
            started = waiting.compareAndSet(this, null);
            return started ? done.start(meta) : null;
        }

        @Override
        public void run(Status status) {
            if (started || waiting.compareAndSet(this, null)) {
                done.run(status);
            }
        }
    }
}
