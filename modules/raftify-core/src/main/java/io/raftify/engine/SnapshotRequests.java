package io.raftify.engine;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.SaveSnapshotClosure;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.raftify.member.common.MemberThreads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Lets the apply thread take a requested snapshot between two entries. The engine queues the request behind all committed entries,
 * whose changes need not fit the heap.
 */
final class SnapshotRequests {

    private static final int SPARE_SLOTS = 1_024;

    private final AtomicReference<@Nullable Request> waiting = new AtomicReference<>();
    private final AtomicBoolean hasPlace = new AtomicBoolean();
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
        waiting.set(new Request(caller, done));
        // A long batch has many checkpoints, and a place for each of them would fill the queue.
        if (!hasPlace.compareAndSet(false, true)) {
            return true;
        }
        Place place = new Place();
        if (caller.hasAvailableCapacity(SPARE_SLOTS)) {
            place.enqueue(caller);
        } else {
            // A full queue blocks, and this thread holds a lock without which no snapshot can end.
            MemberThreads.factory("snapshot-request")
                    .newThread(() -> place.enqueue(caller))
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

    private record Request(FSMCaller caller, SaveSnapshotClosure done) {}

    /** The place in the queue. It serves the request that waits when its turn comes, and has no effect if there is none. */
    private final class Place implements SaveSnapshotClosure {

        private boolean reached;
        private @Nullable Request served;

        void enqueue(FSMCaller caller) {
            if (!caller.onSnapshotSave(this)) {
                run(new Status(RaftError.EHOSTDOWN, "The member is closing"));
            }
        }

        private synchronized @Nullable Request request() {
            if (!reached) {
                reached = true;
                // In this order, so that a request which arrives now gets this place or a new one.
                hasPlace.set(false);
                served = waiting.getAndSet(null);
            }
            return served;
        }

        @Override
        public @Nullable SnapshotWriter start(SnapshotMeta meta) {
            Request request = request();
            return request == null ? null : request.done.start(meta);
        }

        @Override
        public void run(Status status) {
            Request request = request();
            if (request != null) {
                request.done.run(status);
            }
        }
    }
}
