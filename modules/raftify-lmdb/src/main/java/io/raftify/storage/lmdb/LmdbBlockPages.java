package io.raftify.storage.lmdb;

import io.raftify.storage.DamagedException;
import io.raftify.storage.FileBytes;
import io.raftify.storage.table.BlockPages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/** Reads a damaged block file without the native library, and skips the pages that are invalid. Internal to raftify. */
public final class LmdbBlockPages implements BlockPages {

    private static final int MIN_PAGE_BYTES = 4 << 10;
    private static final int MAX_PAGE_BYTES = 64 << 10;
    private static final int SAMPLED_PAGES = 64;

    private final FileBytes file;
    private final int pageSize;
    private final List<Meta> commits = new ArrayList<>();

    public LmdbBlockPages(FileBytes file) throws IOException {
        this.file = file;
        this.pageSize = findPageSize();
        for (int number = 0; number < 2 && number < pages(); number++) {
            try {
                commits.add(Meta.parse(number, bytes((long) number * pageSize, Meta.BYTES), Meta.NO_SUBDIRECTORY));
            } catch (DamagedException invalid) {
                // The other commit, or a scan, may still find the blocks.
            }
        }
        commits.sort(Comparator.comparingLong(Meta::transaction).reversed());
        if (commits.size() == 2
                && commits.get(0).transaction() != commits.get(1).transaction() + 1) {
            commits.remove(1);
        }
    }

    /** The meta pages that state the size may be lost, but every page starts with its number. */
    private int findPageSize() throws IOException {
        for (long page = 1; page < SAMPLED_PAGES; page++) {
            for (int size = MIN_PAGE_BYTES; size <= MAX_PAGE_BYTES; size *= 2) {
                if (file.has(page * size, Long.BYTES)
                        && bytes(page * size, Long.BYTES).getLong() == page) {
                    return size;
                }
            }
        }
        return MIN_PAGE_BYTES;
    }

    private ByteBuffer bytes(long position, int length) throws IOException {
        return ByteBuffer.wrap(file.read(position, length)).order(ByteOrder.nativeOrder());
    }

    @Override
    public int blockBytes() {
        return pageSize - Page.HEADER_BYTES;
    }

    @Override
    public long pages() {
        return Math.min(Integer.MAX_VALUE, (file.size() + pageSize - Meta.BYTES) / pageSize);
    }

    @Override
    public int commits() {
        return commits.size();
    }

    @Override
    public void walk(int commit, Visitor visitor) throws IOException {
        Meta.Tree tree = commits.get(commit).main();
        walk(tree.root(), tree.depth(), new BitSet(), visitor);
    }

    private void walk(long number, int height, BitSet seen, Visitor visitor) throws IOException {
        if (!exists(number) || !file.has(number * pageSize, pageSize) || seen.get((int) number)) {
            return;
        }
        seen.set((int) number);
        Page page;
        try {
            page = new Page(number, bytes(number * pageSize, pageSize), height == 1, Page.Content.BLOCKS);
        } catch (DamagedException invalid) {
            return; // The caller notices that a range of keys has no block.
        }
        for (int node = 0; node < page.nodes(); node++) {
            if (!page.isLeaf()) {
                walk(page.child(node), height - 1, seen, visitor);
            } else if (exists(page.overflowPage(node)) && page.valueSize(node) <= Integer.MAX_VALUE) {
                visitor.visit(page.keyBytes(node), page.overflowPage(node), (int) page.valueSize(node));
            }
        }
    }

    private boolean exists(long page) {
        return page >= 2 && page < pages();
    }

    @Override
    public long capacity(long page) throws IOException {
        if (!exists(page)) {
            return 0;
        }
        ByteBuffer header = bytes(page * pageSize, Page.HEADER_BYTES);
        return header.getLong(0) == page && header.getChar(Page.FLAGS_AT) == Page.OVERFLOW
                ? Math.max(0, (long) header.getInt(DataFile.OVERFLOW_COUNT_AT) * pageSize - Page.HEADER_BYTES)
                : 0;
    }

    @Override
    public byte[] read(long page, int length) throws IOException {
        long start = page * pageSize + Page.HEADER_BYTES;
        return file.has(start, length) ? file.read(start, length) : new byte[0];
    }
}
