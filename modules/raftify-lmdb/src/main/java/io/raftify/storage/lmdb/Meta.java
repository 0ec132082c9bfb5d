package io.raftify.storage.lmdb;

import io.raftify.storage.DamagedException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A meta page: {@code MDB_meta} in LMDB 0.9. Transaction N commits by writing meta page N mod 2.
 *
 * @param free lists freed pages by the ID of the transaction that freed them
 * @param main the database
 */
record Meta(int pageSize, Tree free, Tree main, long lastPage, long transaction) {

    static final int BYTES = 152;
    static final int TRANSACTION_AT = 144;

    private static final int MAGIC = 0xBEEFC0DE;
    private static final int MAGIC_AT = 16;
    private static final int VERSION_AT = 20;
    private static final int ADDRESS_AT = 24;
    private static final int FREE_AT = 40;
    private static final int MAIN_AT = 88;
    private static final int LAST_PAGE_AT = 136;

    static final int NO_SUBDIRECTORY = 0x4000;

    private static final int INTEGER_KEY = 8;

    /** Parses a meta page. LMDB keeps the environment's flags with those of the free tree. */
    static Meta parse(int number, ByteBuffer page, int environmentFlags) throws DamagedException {
        Page.requireType(number, page, Page.META);
        // LMDB stores the page size in a padding field of the free tree.
        int pageSize = page.getInt(FREE_AT);
        long lastPage = page.getLong(LAST_PAGE_AT);
        Page.require(
                page.getInt(MAGIC_AT) == MAGIC
                        && page.getInt(VERSION_AT) == 1
                        && page.getLong(ADDRESS_AT) == 0
                        && pageSize >= 512
                        && pageSize <= 65536
                        && Integer.bitCount(pageSize) == 1
                        && lastPage >= 1
                        && lastPage < Integer.MAX_VALUE,
                number,
                "is not a valid meta page");
        return new Meta(
                pageSize,
                Tree.parse(page, FREE_AT, INTEGER_KEY | environmentFlags, ByteOrder.nativeOrder()),
                Tree.parse(page, MAIN_AT, 0, ByteOrder.BIG_ENDIAN),
                lastPage,
                page.getLong(TRANSACTION_AT));
    }

    Meta withTransaction(long id) {
        return new Meta(pageSize, free, main, lastPage, id);
    }

    /** The root of a B-tree: {@code MDB_db}. An empty tree has depth 0. */
    record Tree(long root, int depth, Size size, ByteOrder keyOrder) {

        static final int BYTES = 48;

        private static final int MAX_DEPTH = 32;

        static Tree parse(ByteBuffer page, int at, int expectedFlags, ByteOrder keyOrder) throws DamagedException {
            page.position(at + Integer.BYTES);
            int flags = page.getChar();
            int depth = page.getChar();
            Size size = new Size(page.getLong(), page.getLong(), page.getLong(), page.getLong());
            long root = page.getLong();
            Page.require(
                    flags == expectedFlags && depth <= MAX_DEPTH && (root == -1) == (depth == 0),
                    page.getLong(0),
                    "has an invalid tree root");
            return new Tree(root, depth, size, keyOrder);
        }
    }

    /** The page and entry counts of a tree. */
    record Size(long branches, long leaves, long overflow, long entries) {

        static final Size EMPTY = new Size(0, 0, 0, 0);

        Size plus(Size other) {
            return new Size(
                    branches + other.branches,
                    leaves + other.leaves,
                    overflow + other.overflow,
                    entries + other.entries);
        }
    }
}
