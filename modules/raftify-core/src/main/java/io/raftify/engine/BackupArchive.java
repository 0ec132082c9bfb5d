package io.raftify.engine;

import io.raftify.internal.DataLayout;
import io.raftify.member.apply.SnapshotDirectory;
import io.raftify.node.NodeStartException;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.OwnerOnly;
import io.raftify.storage.table.ProgressLog;
import io.raftify.storage.table.SnapshotTables;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** A backup file: a zip archive of a note and one snapshot. */
public final class BackupArchive {

    /** The archive is damaged, or the directory is not empty. Nothing was changed. */
    public static final class RejectedException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private RejectedException(String message) {
            super(message);
        }
    }

    private static final Pattern SNAPSHOT_FILE =
            Pattern.compile(DataLayout.SNAPSHOTS + "/" + DataLayout.SNAPSHOT.pattern() + "/\\w+");

    private final Path file;
    private final String name;
    private final Runnable beforeBlock;

    public BackupArchive(Path file) {
        this(file, file.toString());
    }

    public BackupArchive(Path file, String name) {
        this(file, name, () -> {});
    }

    /** {@code beforeBlock} runs for each block of the archive, and can end the work by throwing. */
    BackupArchive(Path file, String name, Runnable beforeBlock) {
        this.file = file;
        this.name = name;
        this.beforeBlock = beforeBlock;
    }

    /** Checks the archive's layout and checksums, and returns the last log index that it covers. */
    public long check() throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            Set<Long> indexes = new HashSet<>();
            for (ZipEntry entry : files(zip)) {
                Matcher snapshot = SNAPSHOT_FILE.matcher(entry.getName());
                if (snapshot.matches()) {
                    indexes.add(Long.parseLong(snapshot.group(1)));
                }
                copy(zip, entry, OutputStream.nullOutputStream(), "Checking");
            }
            if (indexes.size() != 1 || zip.getEntry(DataLayout.RESTORED_NOTE) == null) {
                throw rejected("it must hold " + DataLayout.RESTORED_NOTE + " and one snapshot");
            }
            return indexes.iterator().next();
        } catch (ZipException | EOFException | IllegalArgumentException damaged) {
            throw rejected(damaged.toString());
        }
    }

    /** Restores into a temporary directory, which is then deleted. */
    public void verify() throws IOException {
        Path scratch = Files.createTempDirectory("raftify-verify-");
        try {
            restore(scratch);
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    /** Fills a new or empty directory, which may be a mount point, and returns the last log index restored. A failure undoes it. */
    public long restore(Path directory) throws IOException {
        long index = check();
        boolean existed = DurableFiles.exists(directory);
        if (!existed) {
            Files.createDirectories(directory, OwnerOnly.directory(directory));
        } else if (!isDownloadIn(directory)
                && !SnapshotDirectory.contents(directory).isEmpty()) {
            throw new RejectedException(
                    "Not restored: " + directory + " is not empty. Stop its member and move the contents aside.");
        }
        // A member rejects a note without a snapshot, so the note comes first and the verified snapshot last.
        Path note = Files.createFile(directory.resolve(DataLayout.RESTORED_NOTE), OwnerOnly.file(directory));
        Path staging = directory.resolve(DataLayout.PARTIAL_RESTORE);
        try {
            DataDirectory.sync(directory);
            extract(staging, index);
            Files.move(staging.resolve(DataLayout.RESTORED_NOTE), note, StandardCopyOption.ATOMIC_MOVE);
            Files.move(
                    staging.resolve(DataLayout.SNAPSHOTS),
                    directory.resolve(DataLayout.SNAPSHOTS),
                    StandardCopyOption.ATOMIC_MOVE);
            Files.delete(staging);
            DataDirectory.sync(directory);
            if (!existed) {
                DataDirectory.sync(directory.resolve(".."));
            }
            return index;
        } catch (IOException | RuntimeException failed) {
            DurableFiles.deleteTree(staging);
            DurableFiles.deleteTree(directory.resolve(DataLayout.SNAPSHOTS));
            Files.delete(note);
            if (!existed) {
                Files.delete(directory);
            }
            throw failed;
        }
    }

    /** Whether a starting member has downloaded this archive, after it has found that its directory has no data. */
    private boolean isDownloadIn(Path directory) {
        return file.startsWith(directory.resolve(DataLayout.PENDING_RESTORE));
    }

    private void extract(Path staging, long index) throws IOException {
        Path snapshot = staging.resolve(DataLayout.SNAPSHOTS).resolve(DataLayout.SNAPSHOT_PREFIX + index);
        Files.createDirectories(snapshot, OwnerOnly.directory(staging));
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : files(zip)) {
                Path target = Files.createFile(staging.resolve(entry.getName()), OwnerOnly.file(staging));
                try (OutputStream out = Files.newOutputStream(target)) {
                    copy(zip, entry, out, "Unpacking");
                }
                DurableFiles.sync(target);
            }
        }
        try {
            MemberFiles.Snapshot found = new MemberFiles(staging).verifiedSnapshot();
            if (found == null || found.index() != index) {
                throw rejected("its snapshot does not end at entry " + index);
            }
            if (!SnapshotTables.verifyFile(snapshot.resolve(DataLayout.SNAPSHOT_STATE))) {
                throw rejected("it holds only the recent changes of its tables");
            }
        } catch (NodeStartException damaged) {
            throw rejected(String.valueOf(damaged.getCause()));
        }
        DataDirectory.sync(snapshot);
        DataDirectory.sync(staging.resolve(DataLayout.SNAPSHOTS));
    }

    private List<? extends ZipEntry> files(ZipFile zip) {
        List<? extends ZipEntry> files =
                zip.stream().filter(entry -> !entry.isDirectory()).toList();
        for (ZipEntry entry : files) {
            if (!entry.getName().equals(DataLayout.RESTORED_NOTE)
                    && !SNAPSHOT_FILE.matcher(entry.getName()).matches()) {
                throw rejected("unexpected entry '" + entry.getName() + "'");
            }
        }
        return files;
    }

    /** {@link ZipFile} does not verify checksums itself. */
    private void copy(ZipFile zip, ZipEntry entry, OutputStream out, String activity) throws IOException {
        ProgressLog progress = new ProgressLog(activity + " " + entry.getName());
        try (CheckedInputStream in = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
            byte[] buffer = new byte[64 << 10];
            for (int length; (length = in.read(buffer)) >= 0; ) {
                beforeBlock.run();
                out.write(buffer, 0, length);
                progress.advance(length);
            }
            if (in.getChecksum().getValue() != entry.getCrc()) {
                throw rejected("wrong checksum of " + entry.getName());
            }
        }
    }

    private RejectedException rejected(String cause) {
        return new RejectedException(
                name + " is not a complete raftify backup (" + cause + "). Download or copy it again.");
    }
}
