package io.raftify.member;

import io.raftify.node.ProposalRejectedException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Begins a {@link NewCluster} at the operator's request, unless that would create a second one. */
final class ForcedRecovery {

    private final String self;
    private final NewCluster newCluster;
    private final Members members;
    private final PeerWatch peers;
    private final Consensus consensus;
    private final Executor disk;
    private final Supplier<@Nullable String> leaderKnown;

    ForcedRecovery(
            String self,
            NewCluster newCluster,
            Members members,
            PeerWatch peers,
            Consensus consensus,
            Executor disk,
            Supplier<@Nullable String> leaderKnown) {
        this.self = self;
        this.newCluster = newCluster;
        this.members = members;
        this.peers = peers;
        this.consensus = consensus;
        this.disk = disk;
        this.leaderKnown = leaderKnown;
    }

    CompletableFuture<Void> recover() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        disk.execute(() -> {
            try {
                if (newCluster.refusal() == null && (leaderKnown.get() != null || peers.reachesMajority())) {
                    throw new ProposalRejectedException(
                            "Not begun: this member still reaches a majority of the cluster. Stop the"
                                    + " other members first, or mend them.");
                }
                newCluster.requireNoOtherCluster(peers.peers(0));
                newCluster.begin(() -> members.are(consensus.state().members()));
                begun.complete(null);
            } catch (IOException | RuntimeException notBegun) {
                begun.completeExceptionally(notBegun);
            }
        });
        return begun;
    }
}
