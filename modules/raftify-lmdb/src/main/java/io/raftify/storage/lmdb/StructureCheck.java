package io.raftify.storage.lmdb;

import com.google.protobuf.ByteString;
import io.raftify.storage.DamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Walks the trees of one commit, and checks key order, counts, and that no page is referenced twice. */
final class StructureCheck {

    /** Receives the entries of a tree in key order. */
    interface Visitor {
        void visit(long key, byte[] value) throws DamagedException;
    }

    private interface LeafVisitor {
        /** Returns the number of overflow pages that the node uses. */
        long visit(long number, Page leaf, int node) throws IOException, DamagedException;
    }

    private final DataFile file;
    private final Meta meta;
    private final BitSet seen = new BitSet();

    private StructureCheck(DataFile file, Meta meta) {
        this.file = file;
        this.meta = meta;
    }

    static void run(DataFile file, Meta meta, Visitor entries) throws IOException, DamagedException {
        StructureCheck check = ofFreeTree(file, meta);
        check.walk(meta.main(), entries);
        check.checkPageCount();
    }

    /** Checks a block file without reading its values. */
    static void runOnBlocks(DataFile file, Meta meta) throws IOException, DamagedException {
        StructureCheck check = ofFreeTree(file, meta);
        Meta.Tree tree = meta.main();
        long filePages = file.pages();
        LeafVisitor blocks = (number, leaf, node) -> {
            long pages = Page.overflowPages(leaf.valueSize(node), meta.pageSize());
            Page.require(
                    leaf.overflowPage(node) <= filePages - pages, number, "has a value beyond the end of the file");
            check.mark(leaf.overflowPage(node), pages);
            return pages;
        };
        requireSize(tree, check.walkByBytes(Page.Content.BLOCKS, tree.root(), tree.depth(), new byte[0], null, blocks));
        check.checkPageCount();
    }

    /** Checks a file of named databases without reading its values, and returns the entries of each in key order. */
    static Map<String, List<NamedDatabases.Entry>> runOnDatabases(DataFile file, Meta meta)
            throws IOException, DamagedException {
        StructureCheck check = ofFreeTree(file, meta);
        Map<String, List<NamedDatabases.Entry>> databases = new HashMap<>();
        check.walkByBytes(meta.main(), Page.Content.TREES, (number, leaf, node) -> {
            databases.put(new String(leaf.keyBytes(node), StandardCharsets.US_ASCII), check.entries(leaf.tree(node)));
            return 0;
        });
        check.checkPageCount();
        return databases;
    }

    private List<NamedDatabases.Entry> entries(Meta.Tree tree) throws IOException, DamagedException {
        List<NamedDatabases.Entry> entries = new ArrayList<>();
        walkByBytes(tree, Page.Content.VALUES, (number, leaf, node) -> {
            entries.add(new NamedDatabases.Entry(ByteString.copyFrom(leaf.keyBytes(node)), number, node));
            return markOverflow(leaf, node);
        });
        return entries;
    }

    /** Every transaction but the first frees at least the previous root, so the free tree confirms the ID. */
    static long confirmedTransaction(DataFile file, Meta meta) throws IOException, DamagedException {
        return meta.free().depth() == 0 ? 1 : file.lastKey(meta.free());
    }

    private static StructureCheck ofFreeTree(DataFile file, Meta meta) throws IOException, DamagedException {
        long confirmed = confirmedTransaction(file, meta);
        if (confirmed != meta.transaction()) {
            throw new DamagedException(
                    "the meta page of LMDB transaction " + confirmed + " has the ID " + meta.transaction());
        }
        StructureCheck check = new StructureCheck(file, meta);
        check.walk(meta.free(), check::markFree);
        return check;
    }

    private void checkPageCount() throws IOException, DamagedException {
        // A leaked page is harmless, but an inflated page count would make LMDB write far beyond the end of the file.
        Page.require(
                meta.lastPage() < Math.max(seen.length(), file.pages()), meta.lastPage(), "is neither used nor free");
    }

    private void walk(Meta.Tree tree, Visitor visitor) throws IOException, DamagedException {
        Meta.Size found = tree.depth() == 0 ? Meta.Size.EMPTY : walk(tree, tree.root(), 1, 0, Long.MAX_VALUE, visitor);
        requireSize(tree, found);
    }

    private static void requireSize(Meta.Tree tree, Meta.Size found) throws DamagedException {
        if (!found.equals(tree.size())) {
            throw new DamagedException("an LMDB tree has " + found + " instead of " + tree.size());
        }
    }

    /** Walks a subtree whose keys must be at least {@code low} and less than {@code high}. */
    private Meta.Size walk(Meta.Tree tree, long number, int level, long low, long high, Visitor visitor)
            throws IOException, DamagedException {
        mark(number, 1);
        Page page = file.page(number, level == tree.depth());
        Meta.Size size = page.isLeaf() ? new Meta.Size(0, 1, 0, page.nodes()) : new Meta.Size(1, 0, 0, 0);
        for (int node = 0; node < page.nodes(); node++) {
            long key = node == 0 && !page.isLeaf() ? low : page.key(node, tree.keyOrder());
            long next = node + 1 < page.nodes() ? page.key(node + 1, tree.keyOrder()) : high;
            Page.require(low <= key && key < next, number, "has keys out of order");
            if (!page.isLeaf()) {
                size = size.plus(walk(tree, page.child(node), level + 1, key, next, visitor));
                continue;
            }
            size = size.plus(new Meta.Size(0, 0, markOverflow(page, node), 0));
            visitor.visit(key, file.value(page, node));
        }
        return size;
    }

    private long markOverflow(Page leaf, int node) throws IOException, DamagedException {
        if (!leaf.overflows(node)) {
            return 0;
        }
        long pages = file.overflowPages(leaf.overflowPage(node));
        mark(leaf.overflowPage(node), pages);
        return pages;
    }

    private void walkByBytes(Meta.Tree tree, Page.Content content, LeafVisitor visitor)
            throws IOException, DamagedException {
        requireSize(
                tree,
                tree.depth() == 0
                        ? Meta.Size.EMPTY
                        : walkByBytes(content, tree.root(), tree.depth(), new byte[0], null, visitor));
    }

    /** Walks a subtree whose keys have any length. */
    private Meta.Size walkByBytes(
            Page.Content content, long number, int height, byte[] low, byte @Nullable [] high, LeafVisitor visitor)
            throws IOException, DamagedException {
        mark(number, 1);
        Page page = file.page(number, height == 1, content);
        Meta.Size size = page.isLeaf() ? new Meta.Size(0, 1, 0, page.nodes()) : new Meta.Size(1, 0, 0, 0);
        for (int node = 0; node < page.nodes(); node++) {
            byte[] key = node == 0 && !page.isLeaf() ? low : page.keyBytes(node);
            byte[] next = node + 1 < page.nodes() ? page.keyBytes(node + 1) : high;
            Page.require(
                    Arrays.compareUnsigned(low, key) <= 0 && (next == null || Arrays.compareUnsigned(key, next) < 0),
                    number,
                    "has keys out of order");
            if (page.isLeaf()) {
                size = size.plus(new Meta.Size(0, 0, visitor.visit(number, page, node), 0));
            } else {
                size = size.plus(walkByBytes(content, page.child(node), height - 1, key, next, visitor));
            }
        }
        return size;
    }

    /** A free list is a count followed by page numbers in descending order. */
    private void markFree(long transaction, byte[] value) throws DamagedException {
        ByteBuffer list = ByteBuffer.wrap(value).order(ByteOrder.nativeOrder());
        long count = value.length < Long.BYTES ? -1 : list.getLong();
        if (transaction < 1 || count < 0 || count > list.remaining() / Long.BYTES) {
            throw new DamagedException("the free list of LMDB transaction " + transaction + " is malformed");
        }
        long previous = Long.MAX_VALUE;
        for (long i = 0; i < count; i++) {
            long page = list.getLong();
            Page.require(page < previous, page, "is out of order in a free list");
            mark(page, 1);
            previous = page;
        }
    }

    private void mark(long first, long count) throws DamagedException {
        Page.require(first >= 2 && first <= meta.lastPage() - count + 1, first, "was never allocated");
        for (long page = first; page < first + count; page++) {
            Page.require(!seen.get((int) page), page, "is used twice");
            seen.set((int) page);
        }
    }
}
