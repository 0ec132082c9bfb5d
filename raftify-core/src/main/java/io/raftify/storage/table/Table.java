package io.raftify.storage.table;

import io.raftify.node.StateTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One table. A read looks at the active overlay, then at the frozen ones, then at the block file. */
final class Table implements StateTable {

    /** The ID of a table that was never written to. */
    static final long UNUSED = 0;

    private static final int MAX_SCAN_BYTES = 1 << 20;
    private static final int MAX_FROZEN_LAYERS = 4;

    /** An overlay that no longer changes. */
    record Layer(long checkpoint, NavigableMap<byte[], byte[]> rows, long bytes) {}

    /** Replaced as a whole, because readers continue while overlays are frozen and released. The newest layer is first. */
    private record Overlays(NavigableMap<byte[], byte[]> active, List<Layer> frozen, boolean stored) {

        Overlays(List<Layer> frozen, boolean stored) {
            this(new TreeMap<>(Keys.ORDER), frozen, stored);
        }
    }

    private final TableSet set;
    private volatile Overlays overlays = new Overlays(List.of(), false);
    private volatile long id = UNUSED;
    private byte[] prefix = Keys.prefix(UNUSED);
    private long activeBytes;
    private boolean dropped;

    /** No row lies outside these keys. Scans narrow them, so that a table used as a queue does not rescan its deletions. */
    private volatile byte[] lowest = Keys.MAX;

    private volatile byte[] highest = Keys.MIN;

    Table(TableSet set) {
        this.set = set;
    }

    long id() {
        return id;
    }

    /** Discards the overlays, and continues with the rows of another ID, if the block file has any. */
    synchronized void reset(long newId, boolean stored) {
        count(-activeBytes);
        prefix = Keys.prefix(newId);
        lowest = stored ? prefix : Keys.MAX;
        highest = stored ? Keys.prefix(newId + 1) : Keys.MIN;
        overlays = new Overlays(List.of(), stored);
        id = newId;
    }

    void drop() {
        reset(UNUSED, false);
        dropped = true;
    }

    private Overlays usable() {
        set.requireUsable();
        if (dropped) {
            throw new IllegalStateException("The table was dropped. Get a new one from StateTables.table.");
        }
        return overlays;
    }

    private static boolean isValid(byte[] key) {
        return key.length >= 1 && key.length <= MAX_KEY_BYTES;
    }

    static void requireValid(byte[] key, byte[] value) {
        Objects.requireNonNull(value, "value");
        if (!isValid(key)) {
            throw new IllegalArgumentException(
                    "A key must have 1 to " + MAX_KEY_BYTES + " bytes, but this one has " + key.length + ".");
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Overlays now = usable();
        byte[] full = Keys.join(prefix, key);
        byte[] value = now.active().get(full);
        for (int i = 0; value == null && i < now.frozen().size(); i++) {
            value = now.frozen().get(i).rows().get(full);
        }
        if (value != null || !now.stored()) {
            return value == Row.DELETED ? null : value;
        }
        try {
            return set.generation().covering(full).get(full);
        } catch (IOException failed) {
            throw set.fail(failed);
        }
    }

    @Override
    public void put(byte[] key, byte[] value) {
        requireValid(key, value);
        usable();
        if (id == UNUSED) {
            reset(set.newTableId(), false);
        }
        byte[] full = Keys.join(prefix, key);
        change(full, value);
        if (Keys.isBelow(full, lowest)) {
            lowest = full;
        }
        if (Keys.isBelow(highest, full)) {
            highest = full;
        }
    }

    @Override
    public void remove(byte[] key) {
        Overlays now = usable();
        byte[] full = Keys.join(prefix, key);
        if (!now.stored() && now.frozen().isEmpty()) {
            byte[] before = now.active().remove(full);
            count(before == null ? 0 : -Row.heapBytes(full, before));
        } else if (isValid(key)) {
            change(full, Row.DELETED);
        }
    }

    /** Takes a key with its prefix. */
    void change(byte[] key, byte[] value) {
        byte[] before = overlays.active().put(key, value);
        count(before == null ? Row.heapBytes(key, value) : (long) value.length - before.length);
    }

    private void count(long bytes) {
        activeBytes += bytes;
        set.countActive(bytes);
    }

    @Override
    public List<Map.Entry<byte[], byte[]>> scan(
            byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
        Overlays now = usable();
        byte[] edge = descending ? highest : lowest;
        byte[] end = descending ? lowest : highest;
        Comparator<byte[]> order = descending ? Keys.ORDER.reversed() : Keys.ORDER;
        byte[] requested = from == null ? null : Keys.join(prefix, from);
        byte[] start = requested == null || order.compare(requested, edge) <= 0 ? edge : requested;
        List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
        if (order.compare(start, end) > 0) {
            return found;
        }
        try {
            Rows rows = rows(now, start, end, descending);
            if (start == edge) {
                narrow(rows.peek(), descending);
            }
            long bytes = 0;
            for (Row row; found.size() < limit && bytes < MAX_SCAN_BYTES && (row = rows.next()) != null; ) {
                if (inclusive || !Arrays.equals(row.key(), requested)) {
                    found.add(Map.entry(Arrays.copyOfRange(row.key(), prefix.length, row.key().length), row.value()));
                    bytes += Row.heapBytes(row.key(), row.value());
                }
            }
            return found;
        } catch (IOException failed) {
            throw set.fail(failed);
        }
    }

    private Rows rows(Overlays now, byte[] start, byte[] end, boolean descending) throws IOException {
        List<Rows> sources = new ArrayList<>();
        sources.add(range(now.active(), start, end, descending));
        now.frozen().forEach(layer -> sources.add(range(layer.rows(), start, end, descending)));
        if (now.stored()) {
            sources.add(BlockScan.of(set.generation()::covering, start, end, descending));
        }
        return Rows.merge(sources, descending).filter(row -> !row.isDeleted());
    }

    private static Rows range(NavigableMap<byte[], byte[]> rows, byte[] start, byte[] end, boolean descending) {
        return Rows.of((descending ? rows.descendingMap() : rows).subMap(start, true, end, true));
    }

    private void narrow(@Nullable Row first, boolean descending) {
        if (first == null) {
            lowest = Keys.MAX;
            highest = Keys.MIN;
        } else if (descending) {
            highest = first.key();
        } else {
            lowest = first.key();
        }
    }

    /** Returns all layers that are not merged yet, newest first. Takes constant time unless several have piled up. */
    synchronized List<Layer> freeze(long checkpoint) {
        Overlays now = overlays;
        if (now.active().isEmpty()) {
            return now.frozen();
        }
        List<Layer> frozen = new ArrayList<>(now.frozen());
        Layer layer = new Layer(checkpoint, now.active(), activeBytes);
        if (frozen.size() == MAX_FROZEN_LAYERS) {
            NavigableMap<byte[], byte[]> both = new TreeMap<>(frozen.remove(0).rows());
            both.putAll(now.active());
            layer = new Layer(
                    checkpoint,
                    both,
                    both.entrySet().stream()
                            .mapToLong(row -> Row.heapBytes(row.getKey(), row.getValue()))
                            .sum());
        }
        frozen.add(0, layer);
        overlays = new Overlays(frozen, now.stored());
        count(-activeBytes);
        return frozen;
    }

    /** Drops the layers that the block file now includes. */
    synchronized void release(long merged) {
        Overlays now = overlays;
        List<Layer> left = now.frozen().stream()
                .filter(layer -> layer.checkpoint() > merged)
                .toList();
        if (left.size() < now.frozen().size()) {
            overlays = new Overlays(now.active(), left, true);
        }
    }

    long frozenBytes() {
        return overlays.frozen().stream().mapToLong(Layer::bytes).sum();
    }
}
