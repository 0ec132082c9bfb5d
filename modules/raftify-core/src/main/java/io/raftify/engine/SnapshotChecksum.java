package io.raftify.engine;

import io.raftify.internal.DataLayout;
import io.raftify.storage.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Length and checksum of the engine's own file in a snapshot, kept beside it: it says which entries the snapshot stands for. */
final class SnapshotChecksum {

    private SnapshotChecksum() {}

    /** Writes and syncs it. */
    static void write(Path snapshot) throws IOException {
        Files.write(
                snapshot.resolve(DataLayout.SNAPSHOT_CHECKSUM),
                of(snapshot),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE,
                StandardOpenOption.SYNC);
        // Its name, too, or a loss of power would leave a snapshot without it.
        DataDirectory.sync(snapshot);
    }

    /** @throws IOException if the file is not what was sealed */
    static void verify(Path snapshot) throws IOException {
        try {
            if (!Arrays.equals(Files.readAllBytes(snapshot.resolve(DataLayout.SNAPSHOT_CHECKSUM)), of(snapshot))) {
                throw new IOException("its file '" + DataLayout.SNAPSHOT_META + "' does not fit its checksum in '"
                        + DataLayout.SNAPSHOT_CHECKSUM + "'");
            }
        } catch (NoSuchFileException missing) {
            throw new IOException("its file '" + Path.of(missing.getFile()).getFileName() + "' is missing", missing);
        }
    }

    private static byte[] of(Path snapshot) throws IOException {
        byte[] sealed = Files.readAllBytes(snapshot.resolve(DataLayout.SNAPSHOT_META));
        CRC32C checksum = new CRC32C();
        checksum.update(sealed);
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(sealed.length)
                .putLong(checksum.getValue())
                .array();
    }
}
