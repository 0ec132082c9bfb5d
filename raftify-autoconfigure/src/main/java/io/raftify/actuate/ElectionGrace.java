package io.raftify.actuate;

import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.Role;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps a member ready through a leader change, for which queries wait. Otherwise all members would leave the load balancer at once. */
final class ElectionGrace implements RaftNodeListener {

    private static final Duration GRACE = Duration.ofSeconds(3);
    private static final Duration RECENTLY = Duration.ofSeconds(2);
    private static final Set<Role> RUNNING =
            Set.of(Role.LEADER, Role.TRANSFERRING, Role.CANDIDATE, Role.FOLLOWER, Role.LEARNER);

    private final LongSupplier nanoTime;
    private boolean hadLeader;
    private long graceEnds;

    ElectionGrace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.graceEnds = nanoTime.getAsLong();
    }

    @Override
    public synchronized void leaderChanged(long term, @Nullable String leaderId) {
        if (hadLeader && leaderId == null) {
            graceEnds = nanoTime.getAsLong() + GRACE.toNanos();
        }
        hadLeader = leaderId != null;
    }

    synchronized Readiness readiness(NodeStatus status) {
        // The status can be ahead of the event.
        leaderChanged(status.term(), status.leaderId());
        boolean electing = status.leaderId() == null
                && nanoTime.getAsLong() - graceEnds < 0
                && status.caughtUp()
                && status.parked() == null
                && RUNNING.contains(status.role())
                && reachesQuorum(status);
        return electing ? new Readiness(true, "a leader is being elected") : Readiness.of(status);
    }

    private static boolean reachesQuorum(NodeStatus status) {
        int self = status.role() == Role.LEARNER ? 0 : 1;
        List<PeerStatus> voters =
                status.peers().stream().filter(PeerStatus::voter).toList();
        return !voters.isEmpty()
                && self + voters.stream().filter(ElectionGrace::isAlive).count() > (self + voters.size()) / 2;
    }

    private static boolean isAlive(PeerStatus peer) {
        Duration silence = peer.lastHeard();
        return peer.connected() && peer.role() != Role.FAILED && silence != null && silence.compareTo(RECENTLY) < 0;
    }
}
