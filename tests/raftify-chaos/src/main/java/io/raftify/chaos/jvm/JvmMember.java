package io.raftify.chaos.jvm;

import io.raftify.chaos.round.Leaders;
import io.raftify.chaos.round.ObjectStore;
import io.raftify.member.FaultyMember;
import io.raftify.member.UnreliableStore;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.transport.FaultyTransport;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One running member of rig (a). */
final class JvmMember {

    private final FaultyMember member;
    private final ObjectStore objects = new ObjectStore();
    private final NodeCalls calls;
    private volatile CompletableFuture<Void> mayApply = CompletableFuture.completedFuture(null);

    JvmMember(RaftNodeSettings settings, long seed, Leaders leaders) {
        member = new FaultyMember(settings, new Blockable(), seed);
        calls = new NodeCalls(member.node(), objects);
        member.node().addListener(new RaftNodeListener() {
            @Override
            public void leaderChanged(long term, @Nullable String leaderId) {
                if (settings.nodeId().equals(leaderId)) {
                    leaders.led(settings.nodeId(), term);
                }
            }
        });
        member.node().start();
    }

    NodeCalls calls() {
        return calls;
    }

    ObjectStore objects() {
        return objects;
    }

    NodeStatus status() {
        return member.node().status();
    }

    FaultyTransport network() {
        return member.transport();
    }

    UnreliableStore disk() {
        return member.disk();
    }

    RaftNode node() {
        return member.node();
    }

    /** Begun, not waited for. */
    void snapshot() {
        var unused = member.node().snapshot();
    }

    /** The next command waits until {@link #unblockApplying}. */
    synchronized void blockApplying() {
        if (mayApply.isDone()) {
            mayApply = new CompletableFuture<>();
        }
    }

    synchronized void unblockApplying() {
        mayApply.complete(null);
    }

    void stop() {
        unblockApplying();
        member.node().close();
    }

    /** Waits outside the monitor of the objects, so that the rig can still look at them. */
    private final class Blockable implements StateMachine {

        @Override
        public byte[] apply(CommittedCommand command) {
            mayApply.join();
            return objects.apply(command);
        }

        @Override
        public StateSnapshot snapshot() {
            return objects.snapshot();
        }

        @Override
        public void restore(StoredSnapshot snapshot) throws IOException {
            objects.restore(snapshot);
        }
    }
}
