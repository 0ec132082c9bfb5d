package io.raftify.test;

import io.raftify.engine.JRaftNodeProvider;
import io.raftify.member.MemberParts;
import io.raftify.member.peers.MemberClock;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.storage.MemberStore;
import io.raftify.test.network.InProcessNetwork;
import io.raftify.transport.MemberTransport;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A member on a network in this process that can be made to crash. Engine and log are those of
 * every member; only its calls do not go through gRPC.
 */
final class InProcessMember {

    private final RaftNode node;
    private final @Nullable Path dataDir;
    private volatile @Nullable CrashableStore store;
    private volatile @Nullable MemberTransport transport;

    /** @param settings whose addresses are those of the network; security and bind address mean nothing on it */
    InProcessMember(RaftNodeSettings settings, StateMachine stateMachine, InProcessNetwork network) {
        this(settings, stateMachine, network, new TestTime());
    }

    InProcessMember(RaftNodeSettings settings, StateMachine stateMachine, InProcessNetwork network, TestTime time) {
        this.dataDir = settings.dataDir();
        this.node = new MemberParts(
                        this::open,
                        given -> connect(network.transport(given)),
                        JRaftNodeProvider.parts().engines())
                .create(settings, stateMachine, new ShiftedClock(time, settings.nodeId()));
    }

    private record ShiftedClock(TestTime time, String nodeId) implements MemberClock {

        @Override
        public long wallMillis() {
            return SYSTEM.wallMillis() + time.wallOffsetMillis(nodeId);
        }

        @Override
        public long monotonicMicros() {
            return SYSTEM.monotonicMicros() + time.monotonicOffsetMicros();
        }
    }

    private MemberStore open(RaftNodeSettings settings) {
        CrashableStore opened = new CrashableStore(MemberParts.openStore(settings));
        store = opened;
        return opened;
    }

    private MemberTransport connect(MemberTransport connected) {
        transport = connected;
        return connected;
    }

    /** The member itself, not started yet. */
    RaftNode node() {
        return node;
    }

    /**
     * Ends the member as nearly as one process can as {@code kill -9} ends its own: from now on nothing of it leaves, no
     * leadership is handed over, and nothing more is written, whatever waited to be. Then threads, memory and locks are
     * freed, since they are this process's. What differs: a write in progress is not torn, and what was written but not
     * synced is not lost, which only a loss of power would do.
     */
    void crash() {
        crash(() -> {});
    }

    /** Like {@link #crash()}. The second step frees whatever else belongs to the member, and its writes are lost too. */
    void crash(Runnable closeApplication) {
        // First the network, so that a leader cannot ask another to take over, as it does in closing.
        MemberTransport network = transport;
        if (network != null) {
            network.close();
        }
        CrashableStore disk = store;
        if (disk != null) {
            disk.crash();
        }
        // No answer leaves the member any more, so these files have all that was written before any answer.
        FrozenFiles files = new FrozenFiles(dataDir);
        node.close();
        if (disk != null) {
            // A member that is still in a command keeps its data directory locked, which the end of a process would
            // not.
            disk.close();
        }
        closeApplication.run();
        files.restore();
    }
}
