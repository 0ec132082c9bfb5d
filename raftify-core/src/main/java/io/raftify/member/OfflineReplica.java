package io.raftify.member;

import io.raftify.node.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Drives a state machine as a member does, with deduplication and log time, but without a cluster. */
public final class OfflineReplica {

    private final ExactlyOnce state;

    public OfflineReplica(StateMachine stateMachine) {
        this.state = new ExactlyOnce(stateMachine);
    }

    public void restore(Path snapshotFile) throws IOException {
        state.restore(SnapshotFile.read(snapshotFile));
    }

    public void apply(long index, long term, ByteBuffer entry) {
        state.apply(index, term, entry);
    }
}
