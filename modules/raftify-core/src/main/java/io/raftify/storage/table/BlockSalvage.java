package io.raftify.storage.table;

import io.raftify.storage.CrcMath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the current blocks of a file that may be damaged.
 *
 * <p>Free pages hold outdated blocks with valid checksums. If the tree does not lead to a complete version, all pages are scanned,
 * and the newest block of each range is taken. Such a block is certain if all of them add up to the sum in the header, or if it is
 * known to have been current at a transaction to which the snapshot's delta applies.
 */
final class BlockSalvage {

    /** Damage other than a flipped bit looks like one too often in longer blocks. */
    private static final int MAX_CORRECTED_BYTES = 1 << 20;

    private static final String DAMAGED = "the LMDB file is damaged";

    private final BlockPages file;
    private final long generation;
    private final long oldestSequence;
    private final long checkpoint;
    private ProgressLog progress = new ProgressLog("Checking the LMDB file");
    private Version version;
    private boolean damaged;

    /** An intact block, without its rows. The place is its page in the upper half and its length in the lower. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Found(
            long place,
            byte[] low,
            byte[] high,
            long sequence,
            int checksum,
            boolean corrected,
            @Nullable FileHeader header) {}

    private record Loaded(Block block, boolean corrected) {}

    /** Blocks in key order. */
    private static final class Version {

        private final LongStream.Builder added = LongStream.builder();
        private final BitSet doubtful = new BitSet();
        private final List<KeyGap> gaps = new ArrayList<>();
        private long[] places = {};
        private int count;
        private @Nullable FileHeader header;
        private byte[] covered = Keys.MIN;
        private boolean contiguous = true;
        private boolean corrected;
        private long sum;

        void add(Found block, boolean certain) {
            corrected |= block.corrected();
            if (block.header() != null) {
                header = block.header();
                return;
            }
            if (Keys.isBelow(block.low(), covered)) {
                contiguous = false;
                return;
            }
            skipTo(block.low());
            if (!certain || block.corrected()) {
                doubtful.set(count);
                addGap(block.high());
            }
            added.add(block.place());
            count++;
            sum += block.checksum();
            covered = block.high();
        }

        private void skipTo(byte[] key) {
            if (Keys.isBelow(covered, key)) {
                contiguous = false;
                addGap(key);
                covered = key;
            }
        }

        private void addGap(byte[] high) {
            boolean adjacent =
                    !gaps.isEmpty() && Arrays.equals(gaps.get(gaps.size() - 1).high(), covered);
            gaps.add(new KeyGap(adjacent ? gaps.remove(gaps.size() - 1).low() : covered, high, DAMAGED));
        }

        Version finish() {
            skipTo(Keys.MAX);
            places = added.build().toArray();
            return this;
        }

        boolean addsUp() {
            return contiguous && header != null && header.sum() == sum;
        }

        void distrust(String cause) {
            doubtful.set(0, count);
            gaps.clear();
            gaps.add(KeyGap.all(cause));
        }
    }

    /** @param manifest null if it is lost, in which case the caller must not trust any row */
    BlockSalvage(BlockPages file, long generation, @Nullable Manifest manifest) throws IOException {
        this.file = file;
        this.generation = generation;
        this.oldestSequence = manifest == null ? 0 : manifest.sequence();
        this.checkpoint = manifest == null ? Long.MAX_VALUE : manifest.checkpoint();
        Version latest = new Version();
        if (file.commits() > 0) {
            file.walk(0, (key, page, length) -> {
                Found block = find(key, page, length);
                if (block != null) {
                    latest.add(block, true);
                }
            });
        }
        version = latest.finish();
        damaged = file.commits() < 2 || latest.corrected;
        if (!isProven(latest)) {
            damaged = true;
            version = search();
            if (!isProven(version) && latest.contiguous && latest.header != null && !latest.addsUp()) {
                version.distrust("a block of the LMDB file is outdated, so the disk has lost a write");
            }
        }
        if (version.header != null && version.header.started() > checkpoint) {
            damaged = true;
            version.distrust("the LMDB file is newer than the snapshot");
        }
    }

    private boolean isProven(Version candidate) {
        return candidate.addsUp() && candidate.header != null && candidate.header.sequence() >= oldestSequence;
    }

    boolean isDamaged() {
        return damaged;
    }

    /** Whether the blocks are known to include the snapshot's delta. */
    boolean includesDelta() {
        return isProven(version)
                && !version.corrected
                && version.header != null
                && version.header.merged() == checkpoint;
    }

    private Version search() throws IOException {
        Map<Long, Found> blocks = new HashMap<>();
        BitSet referenced = new BitSet();
        for (int commit = 0; commit < file.commits(); commit++) {
            List<Found> tree = new ArrayList<>();
            file.walk(commit, (key, page, length) -> {
                Found known = blocks.get(placeOf(page, length));
                Found block = known != null && Arrays.equals(known.high(), key) ? known : find(key, page, length);
                if (block != null) {
                    tree.add(block);
                    blocks.put(block.place(), block);
                }
            });
            // Every transaction rewrites the header, so without it a tree may be newer than all its blocks.
            boolean latest =
                    commit == 0 && file.commits() == 2 && tree.stream().allMatch(block -> block.header() == null);
            if (latest || tree.stream().anyMatch(block -> !block.corrected() && block.sequence() >= oldestSequence)) {
                tree.forEach(block -> referenced.set(pageOf(block.place())));
            }
        }
        scan(blocks);
        NavigableMap<byte[], Found> newest = newest(blocks);
        Version all = new Version();
        newest.values().forEach(block -> all.add(block, true));
        if (isProven(all.finish())) {
            return all;
        }
        Version partial = new Version();
        for (Found block : newest.values()) {
            partial.add(block, referenced.get(pageOf(block.place())) || block.sequence() > oldestSequence);
        }
        return partial.finish();
    }

    private void scan(Map<Long, Found> blocks) throws IOException {
        for (long page = 0, pages = file.pages(); page < pages; page++) {
            long capacity = file.capacity(page);
            byte[] header = capacity == 0 ? new byte[0] : file.read(page, Block.HEADER_BYTES);
            int length = header.length == 0 ? 0 : Block.lengthOf(header, generation, file.blockBytes());
            if (length > 0 && length <= capacity && !blocks.containsKey(placeOf(page, length))) {
                Loaded loaded = load(placeOf(page, length), false);
                if (loaded != null) {
                    blocks.put(placeOf(page, length), describe(placeOf(page, length), loaded));
                }
            }
        }
    }

    /** By their upper bounds. A transaction replaces whole blocks, so one that overlaps a newer block is outdated. */
    private static NavigableMap<byte[], Found> newest(Map<Long, Found> blocks) {
        NavigableMap<byte[], Found> newest = new TreeMap<>(Keys.ORDER);
        blocks.values().stream()
                .sorted(Comparator.comparingLong(Found::sequence).reversed())
                .forEachOrdered(block -> {
                    Map.Entry<byte[], Found> next = newest.higherEntry(block.low());
                    if (next == null || !Keys.isBelow(next.getValue().low(), block.high())) {
                        newest.put(block.high(), block);
                    }
                });
        return newest;
    }

    private @Nullable Found find(byte[] key, long page, int length) throws IOException {
        // A damaged length must not exhaust the heap.
        if (length > MAX_CORRECTED_BYTES && length > file.capacity(page)) {
            return null;
        }
        Loaded loaded = load(placeOf(page, length), true);
        return loaded != null && Arrays.equals(loaded.block().high(), key)
                ? describe(placeOf(page, length), loaded)
                : null;
    }

    private static Found describe(long place, Loaded loaded) {
        Block block = loaded.block();
        FileHeader header = Arrays.equals(block.high(), Keys.MIN) ? FileHeader.decode(block) : null;
        return new Found(
                place, block.low(), block.high(), block.sequence(), block.checksum(), loaded.corrected(), header);
    }

    private static long placeOf(long page, int length) {
        return (page << Integer.SIZE) | length;
    }

    private static int pageOf(long place) {
        return (int) (place >>> Integer.SIZE);
    }

    private @Nullable Loaded load(long place, boolean correctable) throws IOException {
        byte[] value = file.read(pageOf(place), (int) place);
        progress.advance(value.length);
        Block block = Block.intact(value, generation);
        if (block != null) {
            return new Loaded(block, false);
        }
        if (!correctable || value.length < Block.HEADER_BYTES || value.length > MAX_CORRECTED_BYTES) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(value);
        int computed = CrcMath.extend(0, value, Integer.BYTES);
        if (Integer.bitCount(computed ^ bytes.getInt(0)) == 1) {
            bytes.putInt(0, computed);
        } else {
            CrcMath.correct(value, Integer.BYTES, computed ^ bytes.getInt(0));
        }
        block = Block.intact(value, generation);
        return block != null
                        && block.start() <= block.end()
                        && block.end() <= value.length
                        && (Arrays.equals(block.high(), Keys.MIN)
                                || SalvagedRows.areWellFormed(bytes, block.start(), block.end(), block.low()))
                ? new Loaded(block, true)
                : null;
    }

    SalvagedRows rows() {
        progress = new ProgressLog("Reading the LMDB file");
        return new SalvagedRows() {
            private int index = -1;
            private Iterator<Row> rows = Collections.emptyIterator();

            @Override
            public @Nullable Row next() throws IOException {
                while (!rows.hasNext() && index + 1 < version.count) {
                    index++;
                    Loaded loaded = load(version.places[index], version.doubtful.get(index));
                    if (loaded == null) {
                        throw new IOException("The LMDB file changed while it was read. Dump a copy on another disk.");
                    }
                    rows = loaded.block().ascending(Keys.MIN);
                }
                return rows.hasNext() ? rows.next() : null;
            }

            @Override
            public boolean isCertain() {
                return !version.doubtful.get(index);
            }

            @Override
            public List<KeyGap> gaps() {
                return version.gaps;
            }
        };
    }
}
