package io.raftify.storage.table;

import io.raftify.internal.DataLayout;
import io.raftify.storage.FileBytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Reads the tables of a snapshot whose files may be damaged, and tells the certain rows from the doubtful ones. Changes nothing. */
public final class TableSalvage implements Closeable {

    /** Receives rows in the order of their tables' IDs and their keys. */
    @FunctionalInterface
    public interface Visitor {

        /** A row is not certain if it may have been changed or deleted before the snapshot, or is unverified. */
        void visit(long table, byte[] key, byte[] value, boolean certain) throws IOException;
    }

    /** Reads the structure of a block file. */
    @FunctionalInterface
    public interface Format {

        BlockPages open(FileBytes file) throws IOException;
    }

    /**
     * A range of a table in which rows may be missing.
     *
     * @param after exclusive; null for the start of the table
     * @param upTo inclusive; null for the end of the table
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Gap(byte @Nullable [] after, byte @Nullable [] upTo, String cause) {}

    private final FileBytes delta;
    private final @Nullable Manifest manifest;
    private final List<KeyGap> gaps = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();
    private List<KeyGap> deltaGaps = List.of();
    private @Nullable FileBytes blockFile;
    private @Nullable BlockSalvage blocks;

    /** Why no row is certain; null if some are. */
    private @Nullable String distrust;

    /**
     * Checks the files.
     *
     * @param delta the snapshot's table file, which the caller closes
     * @param state the checksum of the snapshot's state file, if it is known
     * @param dataDir null for a backup
     */
    public TableSalvage(FileBytes delta, OptionalLong state, @Nullable Path dataDir, Format format) throws IOException {
        this.delta = delta;
        FrameSalvage frames = new FrameSalvage(delta);
        manifest = frames.manifest();
        new Rows(frames).logged("Checking the snapshot's table file").drain();
        if (frames.isDamaged()) {
            findings.add("The snapshot's table file is damaged.");
        }
        if (manifest == null) {
            distrust = "the start of the snapshot's table file is damaged";
        } else if (state.isPresent() && state.getAsLong() != manifest.state()) {
            distrust = "the snapshot's table file does not belong to its state file";
        }
        try {
            openBlocks(dataDir, format);
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
        if (blocks == null || !blocks.includesDelta()) {
            deltaGaps = frames.gaps();
            gaps.addAll(deltaGaps);
        }
    }

    private void openBlocks(@Nullable Path dataDir, Format format) throws IOException {
        if (manifest != null && manifest.isComplete()) {
            return;
        }
        Path path =
                dataDir == null ? null : find(new TableDirectory(dataDir.resolve(DataLayout.TABLES), null, () -> {}));
        if (path == null) {
            if (manifest != null) {
                gaps.add(KeyGap.all("the LMDB file is missing"));
            }
            return;
        }
        blockFile = FileBytes.open(path);
        long generation = HexFormat.fromHexDigitsToLong(String.valueOf(path.getFileName()), 0, 2 * Long.BYTES);
        blocks = new BlockSalvage(format.open(blockFile), generation, manifest);
        gaps.addAll(blocks.rows().gaps());
        if (blocks.isDamaged()) {
            findings.add("The LMDB file " + path + " is damaged.");
        }
    }

    private @Nullable Path find(TableDirectory directory) {
        if (manifest != null) {
            Path named = directory.fileOf(manifest.generation());
            return Files.notExists(named) ? null : named;
        }
        return directory.files().stream()
                .filter(file -> file.toString().endsWith(DataLayout.TABLE_FILE_SUFFIX))
                .findFirst()
                .orElse(null);
    }

    /** The IDs of the tables by name; null if they are lost. A table that was never written to has none. */
    public @Nullable Map<String, Long> tables() {
        return manifest == null ? null : manifest.tables();
    }

    /** One sentence for each damaged file, even if no row is lost. */
    public List<String> findings() {
        return findings;
    }

    public List<Gap> gaps(long table) {
        if (distrust != null) {
            return List.of(new Gap(null, null, distrust));
        }
        return gaps.stream()
                .filter(gap ->
                        Keys.isBelow(gap.low(), Keys.prefix(table + 1)) && Keys.isBelow(Keys.prefix(table), gap.high()))
                .map(gap -> new Gap(within(table, gap.low()), within(table, gap.high()), gap.cause()))
                .toList();
    }

    private static byte @Nullable [] within(long table, byte[] key) {
        return Keys.table(key) == table ? Arrays.copyOfRange(key, key[0] + 1, key.length) : null;
    }

    /** Reads all rows, including those of dropped tables. */
    public void read(Visitor visitor) throws IOException {
        SalvagedRows changed = new FrameSalvage(delta);
        SalvagedRows stored = blocks == null ? null : blocks.rows();
        Row change = blocks != null && blocks.includesDelta() ? null : changed.next();
        Row row = stored == null ? null : stored.next();
        int gap = 0;
        while (change != null || row != null) {
            int order = change == null ? 1 : row == null ? -1 : Arrays.compareUnsigned(change.key(), row.key());
            if (change != null && order <= 0) {
                visit(visitor, change, changed.isCertain());
                change = changed.next();
            } else if (row != null && stored != null) {
                while (gap < deltaGaps.size() && Keys.isBelow(deltaGaps.get(gap).high(), row.key())) {
                    gap++;
                }
                boolean mayHaveChanged = gap < deltaGaps.size()
                        && Keys.isBelow(deltaGaps.get(gap).low(), row.key());
                visit(visitor, row, stored.isCertain() && !mayHaveChanged);
            }
            if (stored != null && order >= 0) {
                row = stored.next();
            }
        }
    }

    private void visit(Visitor visitor, Row row, boolean certain) throws IOException {
        if (!row.isDeleted()) {
            byte[] key = row.key();
            visitor.visit(
                    Keys.table(key),
                    Arrays.copyOfRange(key, key[0] + 1, key.length),
                    row.value(),
                    certain && distrust == null);
        }
    }

    @Override
    public void close() throws IOException {
        if (blockFile != null) {
            blockFile.close();
        }
    }
}
