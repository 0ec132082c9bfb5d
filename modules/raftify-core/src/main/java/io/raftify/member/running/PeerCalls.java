package io.raftify.member.running;

import com.google.protobuf.ByteString;
import io.raftify.member.calls.CallParts;
import io.raftify.member.calls.Calls;
import io.raftify.member.calls.Demand;
import io.raftify.member.calls.Reads;
import io.raftify.member.common.MemberCall;
import io.raftify.member.compaction.LocalCompaction;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.membership.ChangeCoordinator;
import io.raftify.member.membership.ChangeParts;
import io.raftify.member.membership.MembershipChanges;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.peers.IncompatiblePeers;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.progress.ProgressWatch;
import io.raftify.member.recovery.FounderGuard;
import io.raftify.member.recovery.NewCluster;
import io.raftify.member.recovery.RecoveryParts;
import io.raftify.member.standby.StandbyHost;
import io.raftify.member.wire.MemberQuery;
import io.raftify.member.wire.MemberReport;
import io.raftify.transport.MemberTransport;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Routes the calls of peers to the parts of this member. */
final class PeerCalls implements MemberTransport.InboundHandler {

    private final IncompatiblePeers incompatible;
    private final Calls calls;
    private final Reads reads;
    private final MembershipChanges changes;
    private final ChangeCoordinator coordinator;
    private final NewCluster newCluster;
    private final DiskIdentity diskIdentity;
    private final FounderGuard founder;
    private final LocalCompaction compaction;
    private final StandbyHost standby;
    private final Demand readDemand;
    private final ProgressWatch progress;
    private final Consensus consensus;
    private final BiFunction<String, MemberQuery, MemberReport.Builder> reports;

    private volatile boolean started;
    private volatile MemberTransport.InboundHandler repairCalls =
            (peer, kind, payload, responder) -> responder.refuse("this member is starting");
    private volatile MemberTransport.InboundHandler trustCalls = repairCalls;

    PeerCalls(
            Consensus consensus,
            PeerParts peers,
            CallParts calls,
            ChangeParts changes,
            RecoveryParts recovery,
            LocalCompaction compaction,
            StandbyHost standby,
            ProgressWatch progress,
            BiFunction<String, MemberQuery, MemberReport.Builder> reports) {
        this.incompatible = peers.incompatible();
        this.calls = calls.commands();
        this.reads = calls.reads();
        this.changes = changes.requests();
        this.coordinator = changes.coordinator();
        this.newCluster = recovery.newCluster();
        this.diskIdentity = peers.identity();
        this.founder = recovery.founder();
        this.compaction = compaction;
        this.standby = standby;
        this.readDemand = calls.readDemand();
        this.progress = progress;
        this.consensus = consensus;
        this.reports = reports;
    }

    void started() {
        started = true;
    }

    void routeRepairsTo(MemberTransport.InboundHandler handler) {
        repairCalls = handler;
    }

    void routeTrustTo(MemberTransport.InboundHandler handler) {
        trustCalls = handler;
    }

    @Override
    public void receive(String peer, int kind, ByteString payload, MemberTransport.Responder responder) {
        progress.arrived(peer);
        String refusal = kind == MemberCall.REPORT ? incompatible.queried(peer, payload) : incompatible.refusal(peer);
        if (refusal != null) {
            responder.refuse(refusal);
            return;
        }
        switch (kind) {
            case MemberCall.PROPOSE -> calls.forwarded().receive(payload, responder);
            case MemberCall.READ, MemberCall.READ_BY_LEASE ->
                reads.receive(kind == MemberCall.READ_BY_LEASE, readDemand.counting(responder));
            case MemberCall.PULSE -> progress.receive(peer, payload, responder);
            case MemberCall.REPAIR -> repairCalls.receive(peer, kind, payload, responder);
            case MemberCall.TRUST_ASK, MemberCall.TRUST_BEGIN, MemberCall.TRUST_PART, MemberCall.TRUST_END ->
                trustCalls.receive(peer, kind, payload, responder);
            case MemberCall.CHANGE -> coordinator.receive(payload, responder);
            case MemberCall.COMPACT -> {
                if (started) {
                    compaction.receive(payload, responder);
                } else {
                    responder.refuse("this member is starting");
                }
            }
            case MemberCall.STANDBY -> {
                if (started) {
                    standby.receive(peer, payload, responder);
                } else {
                    responder.refuse("this member is starting");
                }
            }
            case MemberCall.REPORT -> {
                String restored = newCluster.refusal();
                if (restored != null) {
                    // Empty members that have heard of everybody could begin without the state.
                    responder.refuse(newCluster.refusalKind().withCode(restored));
                } else if (started) {
                    diskIdentity.asked(peer, payload, responder, query -> reports.apply(peer, query));
                } else {
                    // Term and last index are not known yet, and others rely on them.
                    responder.refuse("this member is starting");
                }
            }
            default -> consensus.receive(peer, kind, payload, responder);
        }
    }

    @Override
    public void joins(String nodeId, String address) {
        changes.join(nodeId, address);
    }

    @Override
    public String knownDisk(String peer) {
        return diskIdentity.diskOf(peer);
    }

    @Override
    public void dialledBy(String nodeId, @Nullable String knownDisk) {
        founder.dialledBy(nodeId, knownDisk);
    }
}
