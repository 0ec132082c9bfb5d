package io.raftify.engine;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.PeerRules;
import io.raftify.member.consensus.ReplicaTables;
import io.raftify.transport.MemberTransport;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What one member's engine node is made of. Also the way by which the engine's RPC client, which is created without
 * arguments by a factory of the whole JVM, finds the transport of the member it belongs to.
 */
final class MemberServices implements JRaftServiceFactory {

    private final Consensus.Parts parts;
    private final RaftMetaStorage meta;
    private final LeaderLease lease;
    private final LeaderPromise promise;
    private final Succession succession;
    private @Nullable EngineLog log;
    private Runnable beforeSnapshots = () -> {};
    private volatile @Nullable VerifiedSnapshots snapshots;

    MemberServices(
            Consensus.Parts parts,
            RaftMetaStorage meta,
            LeaderLease lease,
            LeaderPromise promise,
            Succession succession) {
        this.parts = parts;
        this.meta = meta;
        this.lease = lease;
        this.promise = promise;
        this.succession = succession;
    }

    MemberTransport transport() {
        return parts.transport();
    }

    synchronized EngineLog log() {
        if (log == null) {
            log = new EngineLog(parts.store(), parts.replica()::timed);
        }
        return log;
    }

    /** Runs when the engine creates its snapshot storage. */
    void beforeSnapshots(Runnable action) {
        beforeSnapshots = action;
    }

    ReplicaTables tables() {
        return parts.replica().tables();
    }

    long storedTerm() {
        return meta.getTerm();
    }

    PeerRules rules() {
        return parts.rules();
    }

    LeaderLease lease() {
        return lease;
    }

    LeaderPromise promise() {
        return promise;
    }

    Succession succession() {
        return succession;
    }

    @Nullable Path missingSnapshot() {
        VerifiedSnapshots created = snapshots;
        return created == null ? null : created.missing();
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions raftOptions) {
        return log();
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raftOptions) {
        return meta;
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions nodeOptions) {
        beforeSnapshots.run();
        VerifiedSnapshots created =
                new VerifiedSnapshots(nodeOptions.getSnapshotUri(), nodeOptions.getRaftOptions(), tables());
        snapshots = created;
        return created;
    }

    @Override
    public LogEntryCodecFactory createLogEntryCodecFactory() {
        return LogEntryV2CodecFactory.getInstance();
    }
}
