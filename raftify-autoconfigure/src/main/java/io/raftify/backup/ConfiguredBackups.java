package io.raftify.backup;

import io.raftify.actuate.BackupMetrics;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a member to its backup location: the restore before the start, and the schedule after it. */
final class ConfiguredBackups implements BackupMetrics.Source, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ConfiguredBackups.class);

    private static final String WARNING = "backupFailing";
    private static final int SUGGESTED = 3;

    private final RaftNode node;
    private final RaftNodeSettings settings;
    private final BackupProperties properties;
    private final BackupStore store;
    private final BackupJob job;
    private final BackupSchedule schedule;

    ConfiguredBackups(RaftNode node, RaftNodeSettings settings, BackupProperties properties, BackupStore store) {
        this.node = node;
        this.settings = settings;
        this.properties = properties;
        this.store = store;
        Retention retention = new Retention(properties.keep(), properties.keepDaily());
        this.job = new BackupJob(node, store, properties.interval(), retention, Clock.systemUTC());
        this.schedule = new BackupSchedule(node, job, store.toString(), properties.interval());
    }

    /** Call before the member starts. The schedule waits until the member knows its cluster. */
    void start() {
        if (!properties.restore().isEmpty()) {
            node.restoreIfEmpty(properties.restore(), this::download);
        }
        if (settings.dataDir() == null) {
            String warning =
                    "No backups are written, because raftify.storage.type is 'memory'. Give the member a data directory.";
            log.warn("{}", warning);
            node.addWarning(WARNING, () -> warning);
        } else {
            node.addWarning(WARNING, schedule::warning);
            node.addWarning("notRestored", job::notRestored);
            schedule.start();
        }
    }

    private void download(OutputStream out) {
        try {
            try {
                store.read(properties.restore(), out);
            } catch (NoSuchFileException missing) {
                List<String> latest =
                        list().stream().limit(SUGGESTED).map(StoredBackup::name).toList();
                throw new IOException(
                        "it does not exist in " + store + ". The latest backups of cluster '" + settings.clusterName()
                                + "' there are " + latest,
                        missing);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    List<StoredBackup> list() throws IOException {
        return StoredBackup.ofAllClusters(store, settings.clusterName());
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
