package io.raftify.engine;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.SaveSnapshotClosure;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.raftify.member.consensus.Replica;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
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
        ConfigurationEntry members = entries.getConfiguration(index);
        if (term == 0 || members == null || members.isEmpty()) {
            return meta;
        }
        chosen = index;
        return SnapshotMeta.newBuilder()
                .setLastIncludedIndex(index)
                .setLastIncludedTerm(term)
                .addAllPeers(names(members.getConf().getPeers()))
                .addAllLearners(names(members.getConf().getLearners()))
                .addAllOldPeers(names(members.getOldConf().getPeers()))
                .addAllOldLearners(names(members.getOldConf().getLearners()))
                .build();
    }

    private static List<String> names(Collection<PeerId> peers) {
        return peers.stream().map(PeerId::toString).toList();
    }

    /** A snapshot with a later index than its state would lose the entries between them. */
    void require(long index) throws IOException {
        if (index != chosen) {
            throw new IOException("the newest snapshot already has this member's state");
        }
    }
}
