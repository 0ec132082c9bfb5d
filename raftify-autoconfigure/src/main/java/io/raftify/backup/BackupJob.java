package io.raftify.backup;

import io.raftify.node.NodeStatus;
import io.raftify.seam.InternalNode;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the newest backup and, on the leader, writes another when it is due and prunes. The store is the only shared state: a duplicate
 * after a change of leader is harmless. One thread calls {@link #run}.
 */
final class BackupJob {

    private static final Logger log = LoggerFactory.getLogger(BackupJob.class);

    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);

    private final InternalNode node;
    private final BackupStore store;
    private final Duration interval;
    private final Retention retention;
    private final Clock clock;
    private final OriginWatch origins;
    private final LineageCheck lineage;

    /** Replaces an interrupt, which would close file channels of the member. */
    private final CompletableFuture<Long> cancelled = new CompletableFuture<>();

    private volatile @Nullable Instant newest;
    private volatile @Nullable String beyondLog;

    /** The backup that was written last, until pruning has succeeded after it. */
    private @Nullable String unpruned;

    BackupJob(
            InternalNode node,
            BackupStore store,
            Duration interval,
            Retention retention,
            Clock clock,
            Set<String> abandoned) {
        this.node = node;
        this.store = store;
        this.interval = interval;
        this.retention = retention;
        this.clock = clock;
        this.origins = new OriginWatch(node);
        this.lineage = new LineageCheck(node, store, abandoned);
    }

    /** Of the newest verified backup of this cluster; null if none is known. */
    @Nullable Duration age() {
        Instant time = newest;
        return time == null ? null : Duration.ofMillis(Math.max(0, clock.millis() - time.toEpochMilli()));
    }

    OriginWatch origins() {
        return origins;
    }

    LineageCheck lineage() {
        return lineage;
    }

    /** On the leader, a warning if the cluster is behind its own newest backup; otherwise null. */
    @Nullable String beyondLog() {
        return beyondLog;
    }

    boolean isDue() {
        Duration age = age();
        return age == null || age.compareTo(interval) >= 0;
    }

    void cancel() {
        cancelled.completeExceptionally(new IOException("the application is stopping"));
    }

    /** Returns false if a change of leader has interrupted the run. The next leader removes its upload, and writes the backup. */
    boolean run(String clusterId) throws IOException {
        return run(clusterId, false, name -> {});
    }

    /**
     * Like {@link #run(String)}.
     *
     * @param requested whether the leader writes a backup even if none is due
     * @param verified receives the name of the new backup, before any other is deleted
     */
    boolean run(String clusterId, boolean requested, Consumer<String> verified) throws IOException {
        NodeStatus before = node.status();
        try {
            backUpIfDue(clusterId, requested, verified);
            return true;
        } catch (IOException | RuntimeException failed) {
            if (!leaderChangedSince(before)) {
                throw failed;
            }
            log.info("A change of leader has interrupted a backup to {}, so the next leader writes it", store);
            log.debug("The cause of the interrupted backup", failed);
            return false;
        }
    }

    private boolean leaderChangedSince(NodeStatus before) {
        if (node.status().leading()) {
            // A leader that was paused may not have heard of its successor yet.
            await(node.readIndex(QUORUM_TIMEOUT).exceptionally(noQuorum -> 0L));
        }
        NodeStatus now = node.status();
        return now.term() != before.term() || now.leading() != before.leading();
    }

    private void backUpIfDue(String clusterId, boolean requested, Consumer<String> verified) throws IOException {
        ClusterBackups backups = new ClusterBackups(store, node.status().clusterName(), clusterId);
        List<StoredBackup> listed = refresh(backups);
        Optional<StoredBackup> first =
                listed.stream().filter(StoredBackup::verified).findFirst();
        lineage.run(clusterId, origins.originOf(clusterId), first.isPresent());
        beyondLog = first.map(backup -> checkAgainstLog(backup, clusterId)).orElse(null);
        if ((requested || isDue()) && stillLeads(clusterId)) {
            try {
                // First, since leftovers may be what fills the store.
                backups.removeLeftovers(listed);
            } catch (IOException failed) {
                log.debug("Leftovers are not removed; this is retried and reported after the backup", failed);
            }
            String name = write(backups, listed, clusterId);
            unpruned = name;
            verified.accept(name);
            listed = refresh(backups);
        }
        String written = unpruned;
        // A former leader must not delete the upload of its successor, so leadership is confirmed after the listing.
        if (written != null && stillLeads(clusterId)) {
            prune(backups, listed, written);
        }
        unpruned = null;
    }

    private List<StoredBackup> refresh(ClusterBackups backups) throws IOException {
        List<StoredBackup> listed = backups.list();
        NodeStatus status = node.status();
        newest = listed.stream()
                .filter(backup -> backup.verified() && !backup.isFromTheFuture(clock.instant(), status.appliedIndex()))
                .map(StoredBackup::time)
                .findFirst()
                .orElse(null);
        return listed;
    }

    private @Nullable String checkAgainstLog(StoredBackup backup, String clusterId) {
        // Confirming the leadership applies all that is committed.
        if (backup.index() <= node.status().appliedIndex()
                || !stillLeads(clusterId)
                || backup.index() <= node.status().appliedIndex()) {
            return null;
        }
        return "The backup " + backup.name()
                + " is ahead of the cluster's log, as after a return to copies of the disks."
                + " Restore it, or move the backups of the discarded history out of " + store + ".";
    }

    /** False also if a recovery has replaced the cluster. */
    private boolean stillLeads(String clusterId) {
        if (!node.status().leading()) {
            return false;
        }
        await(node.readIndex(QUORUM_TIMEOUT));
        return node.status().leading() && clusterId.equals(node.clusterId());
    }

    private String write(ClusterBackups backups, List<StoredBackup> listed, String clusterId) throws IOException {
        Instant time = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        long term = node.status().term();
        long committed = await(node.readIndex(QUORUM_TIMEOUT));
        // The snapshot's index may omit entries without a command, and so be lower than that of an earlier leader's
        // backup.
        long index = Math.max(committed, await(node.snapshotForBackup()));
        // A snapshot that reaches into the next term could get the name of that leader's backup, and replace it.
        if (!stillLeads(clusterId) || node.status().term() != term) {
            throw new IOException("this member has lost the leadership during the snapshot");
        }
        // A clock that was set back may repeat a name.
        List<String> taken = listed.stream().map(StoredBackup::name).toList();
        while (taken.contains(StoredBackup.name(backups.directory(), time, index))) {
            time = time.plusSeconds(1);
        }
        String name = StoredBackup.name(backups.directory(), time, index);
        backups.write(name, node::backUp, Cancellable::new);
        log.info("Backup {} was written to {} and verified", name, store);
        return name;
    }

    private void prune(ClusterBackups backups, List<StoredBackup> listed, String written) throws IOException {
        List<StoredBackup> verified =
                listed.stream().filter(StoredBackup::verified).toList();
        if (verified.stream().noneMatch(backup -> backup.name().equals(written))) {
            unpruned = null;
            throw new IOException("the store does not list the new backup " + written);
        }
        for (StoredBackup backup : retention.expired(verified, node.status().appliedIndex())) {
            if (!backup.name().equals(written) && !cancelled.isDone()) {
                backups.delete(backup.name());
                log.info("Backup {} has expired and was deleted", backup.name());
            }
        }
        backups.removeLeftovers(listed);
    }

    private long await(CompletableFuture<Long> step) {
        return step.applyToEither(cancelled, index -> index)
                .orTimeout(SNAPSHOT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private final class Cancellable extends FilterOutputStream {

        Cancellable(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (cancelled.isDone()) {
                throw new IOException("the application is stopping");
            }
            out.write(bytes, offset, length);
        }
    }
}
