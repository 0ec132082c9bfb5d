package io.raftify.replication.deploy;

import io.raftify.node.RaftNode;
import io.raftify.node.Standby;
import io.raftify.replication.divergence.Verification;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the snapshots of a copied state that a switch needs. No replay could produce that state again. Thread-safe. */
final class CopySnapshots {

    private static final Logger log = LoggerFactory.getLogger(CopySnapshots.class);

    /** The early snapshot only saves time, so a slow disk must not hold up the switch. */
    private static final long EARLY_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final RaftNode member;
    private final Supplier<Standby.Host> host;
    private final Builds builds;
    private final Verification verification;
    private final StateCopier copier;

    private CompletableFuture<?> saving = CompletableFuture.completedFuture(null);

    /** Null unless a switch to this build is due, and the early snapshot has begun. */
    private @Nullable CompletableFuture<?> early;

    private long earlySince;
    private volatile boolean earlyDone;

    CopySnapshots(
            RaftNode member,
            Supplier<Standby.Host> host,
            Builds builds,
            Verification verification,
            StateCopier copier) {
        this.member = member;
        this.host = host;
        this.builds = builds;
        this.verification = verification;
        this.copier = copier;
    }

    /** Starts the snapshot that is due. */
    synchronized void run() {
        if (isSwitchDue()) {
            saveEarly();
            return;
        }
        early = null;
        earlyDone = false;
        Standby.Host now = host.get();
        if (now.hasUnsavedCopy() && !now.isStopped() && saving.isDone() && builds.leaderRunsOwn()) {
            saving = member.snapshot()
                    // A second snapshot needs a new entry.
                    .thenCompose(index -> now.hasUnsavedCopy()
                            ? verification.appendBarrier().thenRun(() -> {})
                            : CompletableFuture.<Void>completedFuture(null))
                    .exceptionallyCompose(failure -> {
                        log.debug("No snapshot of the copied state yet", failure);
                        return new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.SECONDS);
                    });
        }
    }

    /** Commands wait for the snapshot at the switch. After this one, it has only the rows of the last moments. */
    private void saveEarly() {
        if (early == null && copier.isCurrent()) {
            earlySince = System.nanoTime();
            early = host.get().hasUnsavedCopy() ? member.snapshot() : CompletableFuture.completedFuture(null);
        }
        if (early != null
                && ((early.isDone() && !host.get().isMerging()) || System.nanoTime() - earlySince > EARLY_NANOS)) {
            earlyDone = true;
        }
    }

    /** Whether the switch to this build should wait for the early snapshot. */
    boolean delaysSwitch() {
        return !earlyDone && isSwitchDue();
    }

    private boolean isSwitchDue() {
        return copier.standsBy() && builds.ofMajority() == builds.own() && !builds.leaderRunsOwn();
    }
}
