package io.raftify.engine;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.SaveSnapshotClosure;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.raftify.member.consensus.Replica;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Gives the snapshot of a standby the index of its state, which is behind the engine's applied index. Used by the apply thread. */
final class SnapshotPosition {

    private final RetainedLog retained;
    private volatile LongSupplier stoppedAt = () -> Replica.NOT_STOPPED;
    private volatile @Nullable LogManager log;
    private long chosen = Replica.NOT_STOPPED;

    SnapshotPosition(RetainedLog retained) {
        this.retained = retained;
    }

    void follow(Replica replica) {
        stoppedAt = replica::stoppedAt;
    }

    void use(LogManager engineLog) {
        log = engineLog;
    }

    SaveSnapshotClosure correcting(SaveSnapshotClosure done) {
        return new SaveSnapshotClosure() {
            @Override
            public SnapshotWriter start(SnapshotMeta meta) {
                return done.start(correct(meta));
            }

            @Override
            public void run(Status status) {
                done.run(status);
            }
        };
    }

    /** Corrects the engine's description of the snapshot that it is about to take, if that is possible. */
    private SnapshotMeta correct(SnapshotMeta meta) {
        chosen = Replica.NOT_STOPPED;
        long index = stoppedAt.getAsLong();
        LogManager entries = log;
        if (entries == null || index <= retained.newest() || index > meta.getLastIncludedIndex()) {
            return meta;
        }
        long term = entries.getTerm(index);
        boolean sameMembers =
                entries.getConfiguration(meta.getLastIncludedIndex()).getId().getIndex() <= index;
        if (term == 0 || !sameMembers) {
            return meta;
        }
        chosen = index;
        return meta.toBuilder()
                .setLastIncludedIndex(index)
                .setLastIncludedTerm(term)
                .build();
    }

    /** A snapshot with a later index than its state would lose the entries between them. */
    void require(long index) throws IOException {
        if (index != chosen) {
            throw new IOException("this member stands by, and needs a newer copy of the state first");
        }
    }
}
