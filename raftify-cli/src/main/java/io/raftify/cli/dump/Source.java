package io.raftify.cli.dump;

import io.raftify.internal.DataLayout;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.storage.FileBytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The files of the newest snapshot. A file that is missing is empty.
 *
 * @param index the last log entry that the snapshot covers; 0 if there is no snapshot
 * @param dataDir null for a backup archive
 */
record Source(
        long index,
        FileBytes state,
        FileBytes tables,
        boolean hasTables,
        @Nullable Path dataDir) implements Closeable {

    static Source of(Path dataDir) throws IOException {
        Path snapshot = SnapshotFile.newest(dataDir.resolve(DataLayout.SNAPSHOTS));
        if (snapshot == null) {
            return new Source(0, FileBytes.empty(), FileBytes.empty(), false, dataDir);
        }
        long index =
                Long.parseLong(String.valueOf(snapshot.getFileName()).substring(DataLayout.SNAPSHOT_PREFIX.length()));
        Path tables = snapshot.resolve(DataLayout.SNAPSHOT_TABLES);
        FileBytes state = open(snapshot.resolve(DataLayout.SNAPSHOT_STATE));
        try {
            return new Source(index, state, open(tables), Files.exists(tables), dataDir);
        } catch (IOException unreadable) {
            state.close();
            throw unreadable;
        }
    }

    private static FileBytes open(Path file) throws IOException {
        return Files.notExists(file) ? FileBytes.empty() : FileBytes.open(file);
    }

    @Override
    public void close() throws IOException {
        try (tables) {
            state.close();
        }
    }
}
