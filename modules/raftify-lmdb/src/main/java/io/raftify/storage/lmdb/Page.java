package io.raftify.storage.lmdb;

import io.raftify.storage.DamagedException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A branch or leaf page: {@code MDB_page} and {@code MDB_node} in LMDB 0.9. */
final class Page {

    static final int HEADER_BYTES = 16;
    static final int OVERFLOW = 4;
    static final int META = 8;
    static final int FLAGS_AT = 10;
    static final int MAX_KEY_BYTES = 511;

    private static final int BRANCH = 1;
    private static final int LEAF = 2;

    private static final int LOWER_AT = 12;
    private static final int UPPER_AT = 14;

    private static final int NODE_FLAGS_AT = 4;
    private static final int NODE_KEY_SIZE_AT = 6;
    private static final int NODE_HEADER_BYTES = 8;
    private static final int NODE_OVERFLOWS = 1;
    private static final int NODE_IS_TREE = 2;

    /** What a tree holds. Only the first has keys of a fixed size. */
    enum Content {
        /** Values under keys of 8 bytes. */
        NUMBERED,
        VALUES,
        /** Values that all overflow. */
        BLOCKS,
        /** The roots of named databases. */
        TREES
    }

    private final ByteBuffer bytes;
    private final boolean leaf;

    /** Validates the page, so that no accessor reads outside it. */
    Page(long number, ByteBuffer bytes, boolean leaf, Content content) throws DamagedException {
        this.bytes = bytes;
        this.leaf = leaf;
        requireType(number, bytes, leaf ? LEAF : BRANCH);
        int lower = bytes.getChar(LOWER_AT);
        int upper = bytes.getChar(UPPER_AT);
        require(
                lower > HEADER_BYTES && lower % 2 == 0 && lower <= upper && upper <= bytes.limit(),
                number,
                "has invalid bounds");
        long used = 0;
        for (int node = 0; node < nodes(); node++) {
            int at = offset(node);
            require(
                    at >= upper && at % 2 == 0 && at + NODE_HEADER_BYTES <= bytes.limit(),
                    number,
                    "has a misplaced node");
            int keySize = bytes.getChar(at + NODE_KEY_SIZE_AT);
            boolean validKey =
                    content == Content.NUMBERED ? keySize == Long.BYTES : keySize > 0 && keySize <= MAX_KEY_BYTES;
            require(validKey || (keySize == 0 && !leaf && node == 0), number, "has an invalid key");
            long size = NODE_HEADER_BYTES + (long) keySize;
            if (leaf) {
                boolean validType = switch (content) {
                    case NUMBERED, VALUES -> flags(node) <= NODE_OVERFLOWS;
                    case BLOCKS -> overflows(node);
                    case TREES -> flags(node) == NODE_IS_TREE && valueSize(node) == Meta.Tree.BYTES;
                };
                require(validType, number, "has a node of an unknown type");
                size += overflows(node) ? Long.BYTES : valueSize(node);
            }
            require(at + size <= bytes.limit(), number, "has an oversized node");
            used += size + size % 2;
        }
        require(upper + used == bytes.limit(), number, "has gaps or overlaps between its nodes");
    }

    static void requireType(long number, ByteBuffer page, int type) throws DamagedException {
        require(page.getLong(0) == number && page.getChar(FLAGS_AT) == type, number, "has an invalid header");
    }

    static void require(boolean valid, long number, String problem) throws DamagedException {
        if (!valid) {
            throw new DamagedException("LMDB page " + number + " " + problem);
        }
    }

    boolean isLeaf() {
        return leaf;
    }

    int nodes() {
        return (bytes.getChar(LOWER_AT) - HEADER_BYTES) / 2;
    }

    /** The first node of a branch has no key. */
    long key(int node, ByteOrder order) {
        long key = bytes.getLong(offset(node) + NODE_HEADER_BYTES);
        return order.equals(bytes.order()) ? key : Long.reverseBytes(key);
    }

    byte[] keyBytes(int node) {
        byte[] key = new byte[bytes.getChar(offset(node) + NODE_KEY_SIZE_AT)];
        bytes.get(offset(node) + NODE_HEADER_BYTES, key);
        return key;
    }

    /** The first node with a key that is not below the given one; {@link #nodes()} if there is none. */
    int ceiling(byte[] key) {
        int low = leaf ? 0 : 1;
        int high = nodes();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(keyBytes(middle), key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    static long overflowPages(long valueSize, int pageSize) {
        return (HEADER_BYTES - 1 + valueSize) / pageSize + 1;
    }

    /** A branch node stores a 48-bit page number in place of the value size and the flags. */
    long child(int node) {
        return valueSize(node) | ((long) flags(node) << Integer.SIZE);
    }

    long valueSize(int node) {
        return Integer.toUnsignedLong(bytes.getInt(offset(node)));
    }

    boolean overflows(int node) {
        return flags(node) == NODE_OVERFLOWS;
    }

    long overflowPage(int node) {
        return bytes.getLong(valueOffset(node));
    }

    byte[] inlineValue(int node) {
        byte[] value = new byte[(int) valueSize(node)];
        bytes.get(valueOffset(node), value);
        return value;
    }

    Meta.Tree tree(int node) throws DamagedException {
        return Meta.Tree.parse(bytes, valueOffset(node), 0, ByteOrder.BIG_ENDIAN);
    }

    private int flags(int node) {
        return bytes.getChar(offset(node) + NODE_FLAGS_AT);
    }

    private int valueOffset(int node) {
        return offset(node) + NODE_HEADER_BYTES + bytes.getChar(offset(node) + NODE_KEY_SIZE_AT);
    }

    private int offset(int node) {
        return bytes.getChar(HEADER_BYTES + 2 * node);
    }
}
