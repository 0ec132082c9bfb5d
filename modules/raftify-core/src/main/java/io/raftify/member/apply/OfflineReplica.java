package io.raftify.member.apply;

import io.raftify.internal.FormatFeature;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.node.StateMachine;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.table.MemberTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;

/** Drives a state machine as a member does, with deduplication and log time, but without a cluster. Tables are temporary copies. */
public final class OfflineReplica implements AutoCloseable {

    private final ExactlyOnce state;
    private final MemberTables tables;

    public OfflineReplica(StateMachine stateMachine) {
        this.state = new ExactlyOnce(stateMachine);
        Path directory = Path.of(System.getProperty("java.io.tmpdir"), "raftify-tables-" + UUID.randomUUID());
        this.tables = new MemberTables(
                directory,
                true,
                Checkpoints.dueBytes(0),
                () -> FormatFeature.TABLES_ON_DISK.isOn(state.format().current()));
        state.attach(tables.current(), !tables.isOnDisk());
    }

    public void restore(Path snapshotFile) throws IOException {
        StoredSnapshot content = SnapshotFile.read(snapshotFile);
        tables.restoreCopy(snapshotFile, restored -> state.restore(Checkpoints.withTables(content, restored)));
    }

    public void apply(long index, long term, ByteBuffer entry) {
        state.apply(index, term, entry);
        tables.requireUsable();
        if (tables.isCheckpointDue()) {
            try {
                tables.flush();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    /** Deletes the tables. */
    @Override
    public void close() {
        tables.delete();
    }
}
