package io.raftify.member.apply;

import io.raftify.internal.DataLayout;
import io.raftify.member.consensus.ReplicaTables;
import io.raftify.storage.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** The files of a self-contained snapshot by name, opened together so that they outlive the next snapshot. */
public record OpenSnapshot(Path directory, Map<String, InputStream> files) implements Closeable {

    private static final int MAX_ATTEMPTS = 10;

    public static OpenSnapshot newest(Path snapshots, ReplicaTables tables) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Path newest = SnapshotFile.newest(snapshots);
            if (newest == null) {
                throw new NoSuchFileException(snapshots.toString(), null, "there is no snapshot");
            }
            OpenSnapshot snapshot = new OpenSnapshot(newest, new TreeMap<>());
            try {
                snapshot.open(tables);
                // Otherwise it is being deleted, so files may be missing.
                if (newest.equals(SnapshotFile.newest(snapshots))) {
                    SnapshotFile.verify(newest.resolve(DataLayout.SNAPSHOT_STATE));
                    return snapshot;
                }
                snapshot.close();
            } catch (IOException failed) {
                snapshot.close();
                if (newest.equals(SnapshotFile.newest(snapshots))) {
                    throw failed;
                }
            }
        }
        throw new IOException("The snapshot was replaced while the backup began. Try again.");
    }

    private void open(ReplicaTables tables) throws IOException {
        for (Path file : DurableFiles.list(directory)) {
            String name = String.valueOf(file.getFileName());
            if (name.equals(DataLayout.SNAPSHOT_TABLES)) {
                files.put(name, tables.export(directory.resolve(DataLayout.SNAPSHOT_STATE)));
            } else if (!name.endsWith(DataLayout.TEMPORARY_SUFFIX)) {
                files.put(name, Files.newInputStream(file));
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (InputStream file : files.values()) {
            file.close();
        }
    }
}
