package io.raftify.member.recovery;

import io.raftify.member.apply.Applier;
import io.raftify.member.apply.SnapshotDirectory;
import io.raftify.member.apply.Snapshots;
import io.raftify.member.calls.Calls;
import io.raftify.member.common.DamageText;
import io.raftify.member.consensus.Consensus;
import io.raftify.node.RaftNodeSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the newest snapshot as a backup. If that is damaged, reports it and has a new one written. Thread-safe. */
public final class Backups {

    private static final Logger log = LoggerFactory.getLogger(Backups.class);
    private static final long NONE = Long.MAX_VALUE;
    private static final long VERIFICATION_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RaftNodeSettings settings;
    private final SnapshotDirectory snapshotDirectory;
    private final Applier applier;
    private final Consensus consensus;
    private final Calls calls;
    private final Snapshots snapshots;
    private final Supplier<String> clusterId;
    private final AtomicLong damagedIndex = new AtomicLong(NONE);
    private volatile @Nullable String warning;

    Backups(
            RaftNodeSettings settings,
            SnapshotDirectory snapshotDirectory,
            Applier applier,
            Consensus consensus,
            Calls calls,
            Snapshots snapshots,
            Supplier<String> clusterId) {
        this.settings = settings;
        this.snapshotDirectory = snapshotDirectory;
        this.applier = applier;
        this.consensus = consensus;
        this.calls = calls;
        this.snapshots = snapshots;
        this.clusterId = clusterId;
    }

    public void backUp(OutputStream out) throws IOException {
        String divergence = applier.divergence();
        if (divergence != null) {
            // The snapshot may be older than the discovery, but not older than the cause.
            throw new IOException("This member's state has diverged (" + divergence + "). Back up another member.");
        }
        String found = consensus.snapshotDamage();
        if (found != null) {
            throw damaged(found);
        }
        awaitVerification();
        String about = "The state of cluster '" + settings.clusterName() + "' up to entry " + applier.snapshotIndex()
                + ", written by member " + settings.nodeId() + " at " + Instant.now()
                + ".\nA member that finds this file in its data directory waits to begin a new cluster: raftify recover\n"
                + "Cluster id: " + clusterId.get() + "\n";
        NewCluster.backUp(snapshotDirectory.path(), about, applier.checkpoints(), out);
    }

    private void awaitVerification() throws IOException {
        long deadline = System.nanoTime() + VERIFICATION_NANOS;
        while (applier.referee().isSnapshotInDoubt()) {
            if (System.nanoTime() - deadline >= 0) {
                throw new IOException(
                        "This member's snapshot may differ from the state that counts, as during a deployment. Back up the leader.");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private IOException damaged(String found) {
        String cause = DamageText.withoutAdvice(found);
        warning = "A backup found damage at " + Instant.now() + ". " + cause
                + " Check this member's disk, and run 'raftify repair' to verify its files.";
        log.error("Member {}: {}", settings.nodeId(), warning);
        damagedIndex.set(applier.snapshotIndex());
        // The engine writes no second snapshot at the same index.
        calls.appendNothing();
        return new IOException(
                cause + " The member replaces the snapshot while it has a quorum. Retry, or back up another member.");
    }

    /** To be called several times a second. */
    public void replaceDamagedSnapshot() {
        long damaged = damagedIndex.get();
        if (applier.appliedIndex() > damaged && damagedIndex.compareAndSet(damaged, NONE)) {
            // A failure is logged and counted like that of any snapshot.
            CompletableFuture<Long> unused = snapshots.now();
        }
    }

    /** The last damage that was found. It outlasts the replacement, since the disk remains suspect. */
    public @Nullable String warning() {
        return warning;
    }
}
