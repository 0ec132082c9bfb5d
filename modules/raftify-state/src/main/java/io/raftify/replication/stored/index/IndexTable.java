package io.raftify.replication.stored.index;

import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.stored.keys.KeyOutput;
import io.raftify.replication.stored.keys.Keys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The table of one index: a sorted set of positions of any length, of which none is a prefix of another. A position that does not fit
 * a row's key is cut into chunks that form a trie, so that it still sorts exactly. Most positions are one leaf of the root.
 *
 * <pre>
 * marker = 0          -> bytes     the table is complete, and its positions have this total length
 * branch = node chunk -> 0         a full chunk, which leads to another node
 * leaf   = node chunk -> length    a shorter chunk, which ends a position; the length is that of the map key at its end
 * node   = 1 | 2 SHA-256(branch)
 * </pre>
 */
public final class IndexTable {

    /** One entry of the index. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Hit(byte[] position, int keyLength) {

        public byte[] mapKey() {
            return Arrays.copyOfRange(position, position.length - keyLength, position.length);
        }
    }

    private static final byte[] MARKER = {0};
    private static final byte[] ROOT = {1};
    private static final byte[] INNER = {2};
    private static final byte[] BRANCH = {0};
    private static final int INNER_NODE_BYTES = 33;
    private static final int CHUNK = StateTable.MAX_KEY_BYTES - INNER_NODE_BYTES;
    private static final byte[] LAST_CHUNK = new byte[CHUNK];

    static {
        Arrays.fill(LAST_CHUNK, (byte) 0xff);
    }

    private final StateTables tables;
    private final String name;
    private final StateTable rows;
    private volatile long bytes;

    public IndexTable(StateTables tables, String name) {
        this.tables = tables;
        this.name = name;
        this.rows = tables.table(name);
    }

    public String name() {
        return name;
    }

    /** The total length of the positions. Callable from any thread. */
    public long bytes() {
        return bytes;
    }

    /** Prepares an existing table for changes. Returns false if the table was never written. */
    public boolean open() {
        // The name determines the rows: it has the map's table and the index's components.
        var unused = tables.reuse(name);
        byte[] marker = rows.get(MARKER);
        bytes = marker == null ? 0 : ByteBuffer.wrap(marker).getLong();
        return marker != null;
    }

    /** Fills this empty table in bounded memory. If that fails, it stays empty. */
    public void load(Iterator<Hit> hits) {
        tables.load(name, new Iterator<>() {
            private final Deque<Map.Entry<byte[], byte[]>> pending = new ArrayDeque<>();
            private boolean marked;

            @Override
            public boolean hasNext() {
                return !marked;
            }

            @Override
            public Map.Entry<byte[], byte[]> next() {
                if (pending.isEmpty() && hits.hasNext()) {
                    write(hits.next(), (key, value) -> pending.add(Map.entry(key, value)));
                }
                marked = pending.isEmpty();
                return marked ? Map.entry(MARKER, marker()) : pending.remove();
            }
        });
    }

    /** Removes a position that the table has, and adds one that it lacks. */
    public void move(@Nullable Hit from, @Nullable Hit to) {
        if (from != null) {
            remove(from.position);
        }
        if (to != null) {
            write(to, rows::put);
        }
        if (from == null || to == null || from.position.length != to.position.length) {
            rows.put(MARKER, marker());
        }
    }

    private byte[] marker() {
        return ByteBuffer.allocate(Long.BYTES).putLong(bytes).array();
    }

    private void write(Hit hit, BiConsumer<byte[], byte[]> target) {
        List<byte[]> path = path(hit.position);
        path.subList(0, path.size() - 1).forEach(branch -> target.accept(branch, BRANCH));
        target.accept(path.get(path.size() - 1), new byte[] {(byte) (hit.keyLength >> 8), (byte) hit.keyLength});
        count(hit.position.length);
    }

    private void remove(byte[] position) {
        List<byte[]> path = path(position);
        for (int depth = path.size() - 1; depth >= 0; depth--) {
            rows.remove(path.get(depth));
            if (depth > 0 && !firstChildren(nodeOf(path.get(depth)), false, 1).isEmpty()) {
                break;
            }
        }
        count(-position.length);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the thread that applies entries writes.
    private void count(long change) {
        bytes += change;
    }

    /** The keys of the rows that lead to a position: its branches, and then its leaf. */
    private static List<byte[]> path(byte[] position) {
        List<byte[]> path = new ArrayList<>(1);
        for (int start = 0; start <= position.length; start += CHUNK) {
            byte[] node = start == 0 ? ROOT : nodeBelow(path.get(path.size() - 1));
            path.add(Keys.join(node, Arrays.copyOfRange(position, start, Math.min(position.length, start + CHUNK))));
        }
        return path;
    }

    private static byte[] nodeBelow(byte[] branch) {
        return Keys.join(INNER, Sha256.begin().digest(branch));
    }

    private static byte[] nodeOf(byte[] key) {
        return Arrays.copyOf(key, key[0] == INNER[0] ? INNER_NODE_BYTES : 1);
    }

    /** See {@link StateTable#scan}. */
    public List<Hit> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit) {
        if (from == null) {
            return leaves(new byte[0], ROOT, firstChildren(ROOT, descending, limit), descending, limit);
        }
        List<byte[]> path = path(from);
        for (int depth = path.size() - 1; depth >= 0; depth--) {
            byte[] node = nodeOf(path.get(depth));
            List<Map.Entry<byte[], byte[]>> found =
                    children(node, path.get(depth), inclusive && depth == path.size() - 1, descending, limit);
            if (!found.isEmpty()) {
                return leaves(Arrays.copyOf(from, depth * CHUNK), node, found, descending, limit);
            }
        }
        return List.of();
    }

    /** The leaves up to the first branch, or, if a branch comes first, the first leaves below it. */
    private List<Hit> leaves(
            byte[] above, byte[] start, List<Map.Entry<byte[], byte[]>> first, boolean descending, int limit) {
        KeyOutput chunks = new KeyOutput();
        chunks.write(above);
        byte[] node = start;
        List<Map.Entry<byte[], byte[]>> found = first;
        while (!found.isEmpty() && isBranch(found.get(0))) {
            byte[] branch = found.get(0).getKey();
            chunks.write(Arrays.copyOfRange(branch, node.length, branch.length));
            node = nodeBelow(branch);
            found = firstChildren(node, descending, limit);
            if (found.isEmpty()) {
                throw damaged("a row is missing");
            }
        }
        byte[] prefix = chunks.toByteArray();
        List<Hit> hits = new ArrayList<>(found.size());
        for (Map.Entry<byte[], byte[]> row : found) {
            if (isBranch(row)) {
                break;
            }
            byte[] chunk = Arrays.copyOfRange(row.getKey(), node.length, row.getKey().length);
            hits.add(new Hit(
                    Keys.join(prefix, chunk), ByteBuffer.wrap(row.getValue()).getChar()));
        }
        return hits;
    }

    private static boolean isBranch(Map.Entry<byte[], byte[]> row) {
        return row.getValue().length == BRANCH.length;
    }

    private List<Map.Entry<byte[], byte[]>> firstChildren(byte[] node, boolean descending, int limit) {
        return children(node, descending ? Keys.join(node, LAST_CHUNK) : node, true, descending, limit);
    }

    private List<Map.Entry<byte[], byte[]>> children(
            byte[] node, byte[] from, boolean inclusive, boolean descending, int limit) {
        List<Map.Entry<byte[], byte[]>> found = rows.scan(from, inclusive, descending, limit);
        int count = found.size();
        while (count > 0 && !Arrays.equals(nodeOf(found.get(count - 1).getKey()), node)) {
            count--;
        }
        return found.subList(0, count);
    }

    public UncheckedIOException damaged(String problem) {
        return new UncheckedIOException(
                new IOException("The index table " + name + " is damaged: " + problem + ". Repair this member."));
    }
}
