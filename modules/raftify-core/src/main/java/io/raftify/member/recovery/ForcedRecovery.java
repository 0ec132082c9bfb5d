package io.raftify.member.recovery;

import io.raftify.member.common.KnownLeader;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.peers.Members;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.peers.PeerRefusal;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.ProposalRejectedException;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Begins a {@link NewCluster} at the operator's request, unless that would create a second one. */
public final class ForcedRecovery {

    private static final int ATTEMPTS = 10;
    private static final long RETRY_MILLIS = 200;

    private final String self;
    private final NewCluster newCluster;
    private final Members members;
    private final PeerWatch peers;
    private final DiskIdentity identity;
    private final MemberTransport transport;
    private final Consensus consensus;
    private final Executor disk;
    private final KnownLeader leaderKnown;

    ForcedRecovery(MemberContext context, Consensus consensus, PeerParts peers, NewCluster newCluster) {
        this.self = context.self();
        this.newCluster = newCluster;
        this.members = peers.members();
        this.peers = peers.watch();
        this.identity = peers.identity();
        this.transport = context.transport();
        this.consensus = consensus;
        this.disk = context.disk();
        this.leaderKnown = context.leader();
    }

    public CompletableFuture<Void> recover() {
        CompletableFuture<?>[] checks = members.met().stream()
                .map(peer -> peers.failsToConnect(peer).thenCompose(failed -> check(peer, ATTEMPTS)))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<?> unused = CompletableFuture.allOf(checks)
                .thenRunAsync(this::begin, disk)
                .handle((done, failure) ->
                        failure == null ? begun.complete(null) : begun.completeExceptionally(failure.getCause()));
        return begun;
    }

    /** Asks the peer now, since the same command may be running against every member. */
    private CompletableFuture<Boolean> check(String peer, int attemptsLeft) {
        if (!transport.connected(peer)) {
            return CompletableFuture.completedFuture(true);
        }
        return peers.refresh(peer).thenCompose(answered -> {
            String incompatibility = peers.incompatibility(peer);
            if (incompatibility != null) {
                // This member ignores the peer's reports, so it cannot tell whether the others still serve.
                throw new ProposalRejectedException("Recovery rejected: " + peer
                        + " is running, and may serve a cluster. " + incompatibility + ".");
            }
            PeerRefusal refusal = peers.refusal(peer);
            if (!answered && refusal == null && isRestored()) {
                if (attemptsLeft == 1) {
                    throw new ProposalRejectedException(
                            "Recovery rejected: " + peer + " is running but does not answer. Stop it, or retry.");
                }
                return new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, RETRY_MILLIS, TimeUnit.MILLISECONDS)
                        .thenCompose(due -> check(peer, attemptsLeft - 1));
            }
            requireNoRival(peer, answered ? peers.report(peer) : null, refusal);
            return CompletableFuture.completedFuture(true);
        });
    }

    private void requireNoRival(String peer, @Nullable MemberReport report, @Nullable PeerRefusal refusal) {
        if (refusal != null && refusal.isOtherCluster()) {
            throw new ProposalRejectedException("Recovery rejected: " + refusal.explain(peer)
                    + ". Run 'raftify recover' on one member only, with all others stopped.");
        }
        if (!isRestored()) {
            return;
        }
        if (report != null && report.getLastIndex() > 0) {
            throw runningCluster();
        }
        // Restored members agree on the first name without a message.
        if (refusal != null && refusal.isRestored() && peer.compareTo(self) < 0) {
            throw new ProposalRejectedException(
                    "Recovery rejected: " + peer
                            + " was also restored from a backup. Run 'raftify recover' on one member only: the first"
                            + " by name, or this one after stopping the others. Then add the others with empty data directories.");
        }
    }

    private boolean isRestored() {
        return newCluster.refusal() != null;
    }

    private ProposalRejectedException runningCluster() {
        return new ProposalRejectedException("Recovery rejected: " + self + " has met a running cluster, and would"
                + " begin a second one. To join that cluster, start with an empty data directory. To replace it, stop"
                + " all its members and restore the backup again, on one member only.");
    }

    private void begin() {
        if (!isRestored() && (leaderKnown.get() != null || peers.reachesMajority())) {
            throw new ProposalRejectedException(
                    consensus.state().lastIndex() == 0
                            ? "Recovery rejected: " + self
                                    + " has no data. Recover the member that has the data or the backup."
                            : "Not begun: this member still reaches a majority of the cluster, counting members"
                                    + " that lost their disks. Stop the other members first, or fix them.");
        }
        if (isRestored() && identity.reentering()) {
            throw runningCluster();
        }
        try {
            newCluster.begin(() -> members.are(consensus.state().members()));
        } catch (IOException failed) {
            throw new CompletionException(failed);
        }
    }
}
