package io.raftify.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.raftify.member.consensus.Consensus;

/**
 * Gives up a term without the engine, whose own transfer needs its lock and is refused at the start of a term. The engine steps down by
 * itself when it hears of the next term, or of no follower. Thread-safe, and never blocks.
 */
final class Resignation {

    private final Consensus.Parts parts;
    private final String groupId;
    private final LeaderLease lease;
    private volatile long term = -1;

    Resignation(Consensus.Parts parts, String groupId, LeaderLease lease) {
        this.parts = parts;
        this.groupId = groupId;
        this.lease = lease;
    }

    /** See {@link Consensus#resign}. */
    void resign(long ledTerm, String successor) {
        term = ledTerm;
        // The successor's election asks for no promises, so the lease has to end first.
        lease.handsOver(ledTerm);
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setGroupId(groupId)
                .setServerId(EngineNames.peerId(parts.settings().nodeId()).toString())
                .setPeerId(EngineNames.peerId(successor).toString())
                .setTerm(ledTerm)
                .build();
        if (parts.rules().silence() != null
                || parts.rules().refusalOfOutgoing(successor, MessageKind.describe(request)) != null) {
            return;
        }
        // If this request is lost, the voters hold an ordinary election after their timeout.
        parts.transport()
                .call(
                        successor,
                        MessageKind.TIMEOUT_NOW.number(),
                        request.toByteString(),
                        parts.settings().electionTimeout(),
                        (answer, failure) -> {});
    }

    boolean covers(long ledTerm) {
        return ledTerm == term;
    }
}
