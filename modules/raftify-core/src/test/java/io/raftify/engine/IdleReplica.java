package io.raftify.engine;

import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.Replica;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Has no state, and lets everything pass that the engine reports. */
final class IdleReplica implements Replica {

    @Override
    public void apply(long index, long term, ByteBuffer entry, @Nullable Consumer<Outcome> ended) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SnapshotWriter snapshotWriter() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void restore(long index, Path file) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void leaderChanged(long term, @Nullable String leaderId) {}

    @Override
    public void failed(String reason) {}
}
