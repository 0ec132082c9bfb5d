package io.raftify.engine;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.PeerRules;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Read indexes that need no thread of the engine. Nothing here waits for the engine's lock, which is held while a term is stored, so callers
 * and transport threads may use it. When it declines, the read goes through the engine.
 */
final class DirectReads {

    private final String self;
    private final NodeImpl node;
    private final LeaderLease lease;
    private final LongSupplier storedTerm;
    private final MemberTransport transport;
    private final PeerRules rules;
    private final Duration probeTimeout;

    DirectReads(Consensus.Parts parts, NodeImpl node, LeaderLease lease, LongSupplier storedTerm) {
        this.self = parts.settings().nodeId();
        this.storedTerm = storedTerm;
        this.transport = parts.transport();
        this.rules = parts.rules();
        this.probeTimeout = parts.settings().electionTimeout().dividedBy(2);
        this.node = node;
        this.lease = lease;
    }

    /** The commit index if this member holds the lease, or else -1. */
    long leasedIndex() {
        Set<String> others = otherVoters();
        return others != null && lease.holds(others) ? EngineInternals.commitIndex(node) : -1;
    }

    /** Notes the commit index, and confirms it once a quorum is still in this leader's term (thesis, section 6.4). */
    boolean tryConfirm(Consensus.ReadIndex answer) {
        // The term first: from then on, the commit index includes the entries of all earlier leaders.
        long term = lease.leadingTerm();
        long index = EngineInternals.commitIndex(node);
        Set<String> others = otherVoters();
        // The stored term is this member's own part of the quorum.
        if (others == null || others.isEmpty() || term == 0 || storedTerm.getAsLong() != term) {
            return false;
        }
        int needed = (others.size() + 1) / 2;
        AtomicInteger missing = new AtomicInteger(needed);
        AtomicInteger spare = new AtomicInteger(others.size() - needed);
        MemberTransport.Callback count = (response, failure) -> {
            if (TermProbe.confirms(response, term)) {
                if (missing.decrementAndGet() == 0) {
                    answer.confirmed(index);
                }
            } else if (spare.getAndDecrement() == 0) {
                answer.failed("no quorum confirmed the leader");
            }
        };
        for (String voter : others) {
            AppendEntriesRequest probe = TermProbe.request(self, voter, term);
            if (rules.silence() == null && rules.refusalOfOutgoing(voter, MessageKind.describe(probe)) == null) {
                transport.call(voter, MessageKind.APPEND.number(), probe.toByteString(), probeTimeout, count);
            } else {
                count.complete(null, null);
            }
        }
        return true;
    }

    /** Null unless this member is the leader and a voter, and the engine's lock is free. */
    private @Nullable Set<String> otherVoters() {
        Set<String> voters = node.getNodeState() == State.STATE_LEADER ? EngineInternals.votersIfUnlocked(node) : null;
        if (voters == null) {
            return null;
        }
        Set<String> others = new HashSet<>(voters);
        return others.remove(self) ? others : null;
    }
}
