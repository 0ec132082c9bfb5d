package io.raftify.engine;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.internal.DataLayout;
import io.raftify.internal.FileAccess;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.node.NodeStartException;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.table.SnapshotTables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/** Detects mistakes in unpacking a backup by hand, after which a member would serve another state than the backup's. */
final class UnpackedBackup {

    private static final String RESTORE = " Run 'raftify restore FILE DIR' with an empty directory.";
    private static final Pattern ABOUT = Pattern.compile("up to entry (\\d{1,18}), written by member .* at (\\S+Z)");
    private static final Pattern CREATED = Pattern.compile("(?m)^created=(\\S+)");

    private UnpackedBackup() {}

    /** Rejects the start of a member whose directory holds a misplaced, incomplete or mixed backup. Changes nothing. */
    static void checkStart(@Nullable Path dataDir, LogStorage log) throws IOException {
        if (dataDir == null) {
            return;
        }
        Path newest = SnapshotFile.newest(dataDir.resolve(DataLayout.SNAPSHOTS));
        if (newest == null) {
            if (log.getLastLogIndex() == 0) {
                requireNoneMisplaced(dataDir);
            }
        } else if (DurableFiles.exists(dataDir.resolve(DataLayout.RESTORED_NOTE))) {
            requireUnmixed(dataDir, log.getFirstLogIndex(), log.getLastLogIndex());
            try {
                SnapshotChecksum.verify(newest);
                SnapshotFile.verify(newest.resolve(DataLayout.SNAPSHOT_STATE));
                SnapshotTables.verifyFile(newest.resolve(DataLayout.SNAPSHOT_STATE));
            } catch (IOException damaged) {
                FileAccess.rethrowUnlessDamage(damaged);

                throw new NodeStartException(
                        NodeStartException.Reason.CORRUPT,
                        "The backup in " + dataDir + " is incomplete or damaged (" + damaged + ")." + RESTORE,
                        damaged);
            }
        }
    }

    /** A restored member has one snapshot, and a log that was created after the backup and begins after it. */
    static void requireUnmixed(Path dataDir, long firstIndex, long lastIndex) throws IOException {
        Matcher about = ABOUT.matcher(text(dataDir.resolve(DataLayout.RESTORED_NOTE)));
        if (!about.find()) {
            return;
        }
        boolean olderLog = lastIndex >= firstIndex
                && (firstIndex <= Long.parseLong(about.group(1)) || isCreatedBefore(dataDir, about.group(2)));
        if (olderLog || snapshots(dataDir.resolve(DataLayout.SNAPSHOTS)) > 1) {
            throw new NodeStartException(
                    NodeStartException.Reason.CORRUPT,
                    "A backup was unpacked over existing data in " + dataDir + ", which would mix two states. Move the"
                            + " directory aside." + RESTORE);
        }
    }

    private static long snapshots(Path directory) throws IOException {
        return !DurableFiles.exists(directory)
                ? 0
                : DurableFiles.list(directory).stream()
                        .filter(each -> String.valueOf(each.getFileName()).startsWith(DataLayout.SNAPSHOT_PREFIX))
                        .count();
    }

    private static boolean isCreatedBefore(Path dataDir, String time) throws IOException {
        Matcher created = CREATED.matcher(text(dataDir.resolve(DataLayout.IDENTITY)));
        try {
            return created.find() && Instant.parse(created.group(1)).isBefore(Instant.parse(time));
        } catch (DateTimeParseException edited) {
            return false;
        }
    }

    private static String text(Path file) throws IOException {
        return DurableFiles.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }

    private static void requireNoneMisplaced(Path dataDir) throws IOException {
        for (Path entry : DurableFiles.exists(dataDir) ? DurableFiles.list(dataDir) : List.<Path>of()) {
            if (Files.exists(entry.resolve(DataLayout.RESTORED_NOTE)) || isArchive(entry)) {
                throw new NodeStartException(
                        NodeStartException.Reason.UNKNOWN_FORMAT,
                        "This member has no data, and would ignore the backup " + entry + "." + RESTORE
                                + " To start empty instead, move the backup out of " + dataDir + ".");
            }
        }
    }

    private static boolean isArchive(Path file) throws IOException {
        // By name first: opening the lock file would release the lock.
        if (!file.toString().endsWith(".zip") || !Files.isRegularFile(file)) {
            return false;
        }
        try (ZipFile zip = new ZipFile(file.toFile())) {
            return zip.getEntry(DataLayout.RESTORED_NOTE) != null;
        } catch (ZipException other) {
            return false;
        }
    }
}
