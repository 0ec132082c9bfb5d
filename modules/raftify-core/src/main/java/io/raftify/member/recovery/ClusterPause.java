package io.raftify.member.recovery;

import io.raftify.member.calls.Reads;
import io.raftify.member.common.MemberContext;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.peers.Members;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.MemberReport;
import io.raftify.member.wire.Pause;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.seam.Referee;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pause with which a {@link NewCluster} begins, and its end. The pause is no part of the log: {@link DiskIdentity} stores it with the
 * cluster's id, and passes its end on to the peers. Thread-safe.
 */
@NullMarked
public final class ClusterPause {

    private static final Logger log = LoggerFactory.getLogger(ClusterPause.class);

    private static final long RETRY_MILLIS = 100;

    private final String self;
    private final DiskIdentity identity;
    private final Members members;
    private final PeerWatch peers;
    private final NewCluster newCluster;
    private final Reads reads;
    private final Referee referee;
    private final Executor disk;

    /** Only the clock's thread uses it. */
    private boolean loggedAsPaused;

    ClusterPause(MemberContext context, PeerParts peers, NewCluster newCluster, Reads reads, Referee referee) {
        this.self = context.self();
        this.identity = peers.identity();
        this.members = peers.members();
        this.peers = peers.watch();
        this.newCluster = newCluster;
        this.reads = reads;
        this.referee = referee;
        this.disk = context.disk();
    }

    public boolean isOn() {
        return newCluster.awaitsPause() || identity.pause() == Pause.PAUSED;
    }

    /** Null unless the cluster has begun, and is paused. */
    public @Nullable String warning() {
        return identity.pause() == Pause.PAUSED
                ? "The cluster is paused, because it began with a restore or a recovery and may lack answered commands."
                        + " Its members are not ready, and timers, effects and @LeaderOnly methods wait."
                        + " Bring the state up to date. Then run 'raftify resume', or restart one member with"
                        + " raftify.backup.resume=" + identity.cluster() + "."
                : null;
    }

    /** Call it on the clock's thread. */
    public void logChange() {
        String warning = warning();
        if (warning != null && !loggedAsPaused) {
            log.warn("Member {}: {}", self, warning);
        } else if (warning == null && loggedAsPaused) {
            log.info("Member {}: the cluster has been resumed", self);
        }
        loggedAsPaused = warning != null;
    }

    /** See {@link io.raftify.node.RaftNode#resume}. */
    public CompletableFuture<Boolean> resume(boolean force, Duration timeout) {
        if (newCluster.awaitsPause()) {
            return CompletableFuture.failedFuture(
                    rejected(self + " has not begun its cluster yet. Run 'raftify recover' first."));
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        // A member that can read knows its cluster, and so the pause.
        return reads.readIndex(timeout)
                .exceptionally(failure -> {
                    throw rejected("this member does not reach a majority (" + messageOf(failure) + "). Start the"
                            + " missing members, and try again.");
                })
                .thenCompose(index -> switch (identity.pause()) {
                    case PAUSED -> end(force, deadline).thenApply(stored -> true);
                    case RESUMED -> awaitMajority(deadline).thenApply(stored -> false);
                    default -> CompletableFuture.completedFuture(false);
                });
    }

    private CompletableFuture<Void> end(boolean force, long deadline) {
        CompletableFuture<@Nullable String> objection = force
                ? CompletableFuture.completedFuture(null)
                : referee.objectionToResume(Duration.ofNanos(deadline - System.nanoTime()));
        return objection.thenAcceptAsync(this::store, disk).thenCompose(stored -> awaitMajority(deadline));
    }

    private void store(@Nullable String objection) {
        if (objection != null) {
            throw rejected(objection);
        }
        if (!identity.resume()) {
            throw rejected("the disk of " + self + " has failed. Ask another member.");
        }
    }

    /** The query tells each connected peer, whose answer says what it has stored. */
    private CompletableFuture<Void> awaitMajority(long deadline) {
        return peers.refreshAll().thenCompose(refreshed -> {
            if (members.now().isMajority(this::hasResumed)) {
                return CompletableFuture.completedFuture(null);
            }
            if (System.nanoTime() - deadline >= 0) {
                throw new OutcomeUnknownException(
                        self
                                + " has resumed, but a majority has not stored that yet. The others follow when they reach it.");
            }
            return new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, RETRY_MILLIS, TimeUnit.MILLISECONDS)
                    .thenCompose(due -> awaitMajority(deadline));
        });
    }

    private boolean hasResumed(String voter) {
        MemberReport report = peers.report(voter);
        return voter.equals(self)
                || (report != null
                        && report.getPause() == Pause.RESUMED
                        && !identity.isAnotherCluster(report.getCluster()));
    }

    private static @Nullable String messageOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return (failure instanceof CompletionException && cause != null ? cause : failure).getMessage();
    }

    private static ProposalRejectedException rejected(String why) {
        return new ProposalRejectedException("Not resumed: " + why);
    }
}
