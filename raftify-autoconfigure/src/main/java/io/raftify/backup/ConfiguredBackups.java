package io.raftify.backup;

import io.raftify.actuate.BackupMetrics;
import io.raftify.internal.FileAccess;
import io.raftify.internal.StartupWait;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNodeSettings;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a member to its backup location: the restore before the start, and the schedule after it. */
final class ConfiguredBackups implements BackupMetrics.Source, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ConfiguredBackups.class);

    private static final String WARNING = "backupFailing";

    private final InternalNode node;
    private final RaftNodeSettings settings;
    private final BackupProperties properties;
    private final BackupStore store;
    private final NewClusterCheck newClusters;
    private final BackupJob job;
    private final BackupSchedule schedule;

    ConfiguredBackups(InternalNode node, RaftNodeSettings settings, BackupProperties properties, BackupStore store) {
        this.node = node;
        this.settings = settings;
        this.properties = properties;
        this.store = store;
        this.newClusters = new NewClusterCheck(store, settings.clusterName(), properties.abandoned());
        Retention retention = new Retention(properties.keep(), properties.keepDaily());
        this.job =
                new BackupJob(node, store, properties.interval(), retention, Clock.systemUTC(), properties.abandoned());
        this.schedule = new BackupSchedule(node, job, store.toString(), properties.interval());
    }

    /** Call before the member starts. The schedule waits until the member knows its cluster. */
    void start() throws IOException {
        String rehearsed = properties.rehearse();
        if (!rehearsed.isEmpty()) {
            Rehearsal.prepare(node, settings, rehearsed, out -> download(rehearsed, out));
            warn(
                    node,
                    "rehearsal",
                    "This member rehearses the restore of " + rehearsed
                            + ". It writes no backups, and runs no effects or @LeaderOnly methods. Delete its data directory afterwards.");
            return;
        }
        if (!properties.restore().isEmpty()) {
            node.restoreIfEmpty(properties.restore(), out -> restore(properties.restore(), out));
        }
        Path dataDir = settings.dataDir();
        if (dataDir == null) {
            warn(
                    node,
                    WARNING,
                    "No backups are written, because raftify.storage.type is 'memory'. Give the member a data directory.");
        } else {
            job.origins().inspect(dataDir);
            node.addWarning(WARNING, schedule::warning);
            node.guardFounding(newClusters::objectionToFounding);
            node.addWarning("backupsCompete", job.lineage()::competing);
            node.addWarning("backupsCompete", job::beyondLog);
            schedule.start();
        }
    }

    /** See {@link io.raftify.actuate.BackupTrigger#backUpNow}. */
    CompletableFuture<String> backUpNow(long request, Duration timeout) {
        if (!properties.rehearse().isEmpty() || settings.dataDir() == null) {
            return CompletableFuture.failedFuture(
                    new ProposalRejectedException(
                            "No backup was written, because this member rehearses a restore or has no data directory. Ask another member."));
        }
        return schedule.backUpNow(request, timeout);
    }

    /** Explains an I/O error of {@link #start}. */
    String whyInaccessible() {
        Path dataDir = settings.dataDir();
        String denied = dataDir == null ? null : FileAccess.deniedToMember(dataDir);
        return denied != null ? denied : "The data directory is not accessible. Check its permissions";
    }

    /** Logs a warning that follows from the settings, and shows it in the status. */
    private static void warn(InternalNode node, String name, String warning) {
        log.warn("{}", warning);
        node.addWarning(name, () -> warning);
    }

    /** The location may be the intended one, so the advice fires no alert. */
    static void adviseOnLocation(InternalNode node, String advice) {
        log.warn("{}", advice);
        node.addNotice("backupLocation", () -> advice);
    }

    /** Only the member that unpacks the backup gets here. */
    private void restore(String name, OutputStream out) {
        StartupWait.run("raftify-restore", () -> {
            try {
                newClusters.checkRestore(name);
            } catch (IOException refused) {
                throw new UncheckedIOException(refused);
            }
        });
        download(name, out);
    }

    private void download(String name, OutputStream out) {
        StartupWait.run("raftify-restore", () -> read(name, out));
    }

    private void read(String name, OutputStream out) {
        try {
            try {
                store.read(name, out);
            } catch (NoSuchFileException missing) {
                List<String> latest =
                        lineages().newest().stream().map(StoredBackup::name).toList();
                throw new IOException(
                        "it does not exist in " + store + ". The latest backups of cluster '" + settings.clusterName()
                                + "' there, one for each lineage, are " + latest,
                        missing);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Lineages lineages() throws IOException {
        return new Lineages(store.list(settings.clusterName()), properties.abandoned());
    }

    String location() {
        return store.toString();
    }

    @Override
    public Duration interval() {
        return properties.interval();
    }

    @Override
    public @Nullable Duration age() {
        return job.age();
    }

    @Override
    public long failures() {
        return schedule.failures();
    }

    @Override
    public void close() {
        schedule.close();
        store.close();
    }
}
