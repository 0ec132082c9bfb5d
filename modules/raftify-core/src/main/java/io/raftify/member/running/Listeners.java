package io.raftify.member.running;

import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Membership;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.RepairEvent;
import io.raftify.seam.TimingListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells listeners one after another, on a thread of their own and in the order in which things happened: what there is to
 * tell is known under locks of the engine and the store, and a listener may ask the member for its status. One that throws is
 * reported and does not keep the others from hearing.
 */
public final class Listeners {

    private static final Logger log = LoggerFactory.getLogger(Listeners.class);

    /** More than there is to tell in many elections; a listener that blocks must not fill memory. */
    private static final int MOST_UNTOLD = 1_024;

    private final List<RaftNodeListener> listeners = new CopyOnWriteArrayList<>();
    private final List<TimingListener> timings = new CopyOnWriteArrayList<>();
    private final AtomicLong elections = new AtomicLong();
    private final String self;
    private final ExecutorService telling;
    private volatile boolean dropping;

    public Listeners(String self) {
        this.self = self;
        this.telling = MemberThreads.pool(self + "-listeners", 1, MOST_UNTOLD);
    }

    public void add(RaftNodeListener listener) {
        listeners.add(listener);
    }

    public void addTiming(TimingListener listener) {
        timings.add(listener);
    }

    /** Unlike events, timings are delivered on the calling thread. */
    void timed(TimingListener.Step step, long nanos) {
        for (TimingListener listener : timings) {
            try {
                listener.timed(step, nanos);
            } catch (RuntimeException | LinkageError | AssertionError thrown) {
                timings.remove(listener);
                log.warn("A timing listener of member {} failed and was removed. Fix it and restart.", self, thrown);
            }
        }
    }

    void leaderChanged(long term, @Nullable String leaderId) {
        tell(listener -> listener.leaderChanged(term, leaderId));
    }

    void membersChanged(Membership members) {
        tell(listener -> listener.membersChanged(members.voters(), members.learners()));
    }

    /** How many elections this member has begun. */
    public long elections() {
        return elections.get();
    }

    void electionStarted(long term) {
        elections.incrementAndGet();
        tell(listener -> listener.electionStarted(term));
    }

    void parked(String reason) {
        tell(listener -> listener.parked(reason));
    }

    void failed(String reason) {
        tell(listener -> listener.failed(reason));
    }

    public void repairChanged(RepairEvent event) {
        tell(listener -> listener.repairChanged(event));
    }

    public void announced(String nodeId) {
        tell(listener -> listener.announced(nodeId));
    }

    private void tell(Consumer<RaftNodeListener> call) {
        if (listeners.isEmpty()) {
            return;
        }
        try {
            telling.execute(() -> listeners.forEach(listener -> tell(listener, call)));
            dropping = false;
        } catch (RejectedExecutionException untold) {
            if (telling.isShutdown()) {
                log.debug("What happens to a member after it was closed is not told");
            } else {
                dropping = true;
                log.warn(
                        "A listener of member {} blocks: {} calls wait for it, and what happens now is not told",
                        self,
                        MOST_UNTOLD);
            }
        }
    }

    /** Null unless the latest event was dropped. Divergence detection is a listener too. */
    public @Nullable String warning() {
        return dropping
                ? "Events of the member are dropped and divergence may go unnoticed, because a listener blocks."
                        + " Take a thread dump, and move the blocking work out of the listener."
                : null;
    }

    /** What has happened by now is still told. */
    public void close() {
        telling.shutdown();
    }

    private static void tell(RaftNodeListener listener, Consumer<RaftNodeListener> call) {
        try {
            call.accept(listener);
        } catch (RuntimeException thrown) {
            log.warn("A listener of the member threw an exception", thrown);
        }
    }
}
