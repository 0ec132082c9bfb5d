package io.raftify.storage.table;

import io.raftify.internal.DataLayout;
import io.raftify.storage.DurableFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the tables of a snapshot, whether or not a member uses it. A snapshot is identified by its state file, which is
 * {@code DATA_DIR/snapshots/SNAPSHOT/state}. Its table file lies beside that, and its block file in {@code DATA_DIR/tables}.
 */
public final class SnapshotTables {

    private SnapshotTables() {}

    /**
     * The tables of a snapshot.
     *
     * @param bytes on disk, in the snapshot and the block file together
     */
    public record Summary(List<String> names, long bytes) {}

    static Path fileOf(Path state) {
        return state.resolveSibling(DataLayout.SNAPSHOT_TABLES);
    }

    public static boolean exist(Path state) throws IOException {
        return DurableFiles.exists(fileOf(state));
    }

    /** A state file ends with its checksum. */
    static long checksumOf(Path state) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(state))) {
            in.skipNBytes(Files.size(state) - Long.BYTES);
            return in.readLong();
        }
    }

    static TableDirectory directoryOf(Path state) {
        return new TableDirectory(
                state.toAbsolutePath().resolve("../../../" + DataLayout.TABLES).normalize(),
                TableDirectory.findProvider(),
                () -> {});
    }

    static RowReader open(Path state) throws IOException {
        long checksum = checksumOf(state);
        RowReader reader = new RowReader(fileOf(state));
        if (reader.manifest().state() != checksum) {
            reader.close();
            throw new DamagedTablesException(fileOf(state), "it does not belong to the state file beside it");
        }
        return reader;
    }

    public static Summary describe(Path state) throws IOException {
        if (!exist(state)) {
            return new Summary(List.of(), 0);
        }
        try (RowReader reader = open(state)) {
            Manifest manifest = reader.manifest();
            long stored =
                    manifest.isComplete() ? 0 : Files.size(directoryOf(state).fileOf(manifest.generation()));
            return new Summary(List.copyOf(manifest.tables().keySet()), Files.size(fileOf(state)) + stored);
        }
    }

    /** Verifies the table file, if there is one, but not the block file. Returns whether the snapshot is self-contained. */
    public static boolean verifyFile(Path state) throws IOException {
        return !exist(state) || readFile(state).isComplete();
    }

    private static Manifest readFile(Path state) throws IOException {
        try (RowReader reader = open(state)) {
            reader.rows().logged("Verifying " + fileOf(state)).drain();
            return reader.manifest();
        }
    }

    /** Reads every row of a snapshot that has tables. An outdated block is found only if no member writes meanwhile. */
    public static void verify(Path state) throws IOException {
        Manifest manifest = readFile(state);
        if (manifest.isComplete()) {
            return;
        }
        try (Generation generation = directoryOf(state).open(manifest, false)) {
            ProgressLog progress = new ProgressLog("Verifying " + generation.path());
            long sum = 0;
            for (byte[] covered = Keys.MIN; Keys.isBelow(covered, Keys.MAX); ) {
                Block block = generation.covering(Keys.successor(covered));
                sum += block.checksum();
                covered = block.high();
                progress.advance(block.end());
            }
            FileHeader before = generation.header();
            if (sum != before.sum() && generation.covering(Keys.MIN).sequence() == before.sequence()) {
                throw generation.outdatedBlock();
            }
        }
    }

    /** False also if the tables cannot be read for a reason that replacing the files would not fix. */
    public static boolean areDamaged(Path state) {
        try {
            verify(state);
            return false;
        } catch (IOException failed) {
            return failed instanceof DamagedTablesException;
        }
    }
}
