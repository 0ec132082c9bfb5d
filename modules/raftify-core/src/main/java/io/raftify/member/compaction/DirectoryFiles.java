package io.raftify.member.compaction;

import io.raftify.internal.DataLayout;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/** The parts of a data directory that compaction measures or checks. For one thread. */
final class DirectoryFiles {

    private final Path dataDir;
    private final Path snapshots;
    private @Nullable FileStore disk;

    DirectoryFiles(Path dataDir, Path snapshots) {
        this.dataDir = dataDir;
        this.snapshots = snapshots;
    }

    Path path() {
        return dataDir;
    }

    long bytes() {
        return bytesOf(dataDir.toFile());
    }

    /** Files come and go meanwhile, and those that are gone count as empty. */
    private static long bytesOf(File file) {
        File[] entries = file.listFiles();
        return entries == null
                ? file.length()
                : Arrays.stream(entries).mapToLong(DirectoryFiles::bytesOf).sum();
    }

    long freeBytes() throws IOException {
        if (disk == null) {
            disk = Files.getFileStore(dataDir);
        }
        return disk.getUsableSpace();
    }

    /** About what the next snapshot needs. */
    long snapshotBytes() throws IOException {
        Path newest = SnapshotFile.newest(snapshots);
        return newest == null
                ? 0
                : newest.resolve(DataLayout.SNAPSHOT_STATE).toFile().length();
    }

    /** The engine deletes such a snapshot when its last transfer has ended. */
    List<Path> snapshotsBefore(long index) throws IOException {
        return DurableFiles.list(snapshots).stream()
                .filter(snapshot -> {
                    Matcher name = DataLayout.SNAPSHOT.matcher(String.valueOf(snapshot.getFileName()));
                    return name.matches() && Long.parseLong(name.group(1)) < index;
                })
                .toList();
    }

    /** Their transfers fail, and begin again with the newest snapshot. */
    void deleteSnapshotsBefore(long index) throws IOException {
        for (Path snapshot : snapshotsBefore(index)) {
            for (Path file : DurableFiles.list(snapshot)) {
                Files.deleteIfExists(file);
            }
            Files.deleteIfExists(snapshot);
        }
        DataDirectory.sync(snapshots);
    }

    /**
     * Deletes the replay check's copy of a small state. It is overwritten in place, so it can end with the bytes of a longer one. The
     * next snapshot makes it obsolete.
     */
    void deleteStateCopy() throws IOException {
        Path replay = dataDir.resolve(DataLayout.REPLAY);
        if (Files.deleteIfExists(replay.resolve(DataLayout.REPLAY_STATE))) {
            DataDirectory.sync(replay);
        }
    }

    /** Throws if repairs have left files. Only an operator knows whether they are still needed. */
    void requireNoRepairFiles() throws IOException {
        Path repair = dataDir.resolve(DataLayout.REPAIR);
        if (DurableFiles.exists(repair) && holdsFiles(repair)) {
            throw new IOException("everything else is erased, but " + repair
                    + " holds files from before a repair. Delete that directory once you no longer need them");
        }
    }

    private static boolean holdsFiles(Path directory) throws IOException {
        for (Path entry : DurableFiles.list(directory)) {
            if (!Files.isDirectory(entry) || holdsFiles(entry)) {
                return true;
            }
        }
        return false;
    }
}
