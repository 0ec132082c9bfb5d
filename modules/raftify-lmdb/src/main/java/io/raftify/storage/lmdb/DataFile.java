package io.raftify.storage.lmdb;

import io.raftify.storage.DamagedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Reads an LMDB file without the native library, a lock or a memory map. LMDB trusts its file, so damage can crash the
 * process; here it is a {@link DamagedException}.
 */
final class DataFile implements Closeable {

    static final int OVERFLOW_COUNT_AT = 12;

    private final FileChannel channel;
    private final int pageSize;
    private final String name;
    private final int environmentFlags;

    DataFile(Path path) throws IOException, DamagedException {
        this(path, Meta.NO_SUBDIRECTORY);
    }

    DataFile(Path path, int environmentFlags) throws IOException, DamagedException {
        this.environmentFlags = environmentFlags;
        this.name = String.valueOf(path.getFileName());
        this.channel = FileChannel.open(path, StandardOpenOption.READ);
        try {
            this.pageSize = Meta.parse(0, read(0, Meta.BYTES), environmentFlags).pageSize();
        } catch (IOException | DamagedException e) {
            channel.close();
            throw e;
        }
    }

    /** The last two commits. */
    record Commits(Meta latest, Meta previous) {}

    Commits commits() throws IOException, DamagedException {
        Meta even = Meta.parse(0, read(0, Meta.BYTES), environmentFlags);
        Meta odd = Meta.parse(1, read(pageSize, Meta.BYTES), environmentFlags);
        Page.require(
                odd.pageSize() == pageSize && even.transaction() % 2 == 0 && odd.transaction() % 2 == 1,
                1,
                "does not match the other meta page");
        return odd.transaction() > even.transaction() ? new Commits(odd, even) : new Commits(even, odd);
    }

    long pages() throws IOException {
        return channel.size() / pageSize;
    }

    Page page(long number, boolean leaf) throws IOException, DamagedException {
        return page(number, leaf, Page.Content.NUMBERED);
    }

    Page page(long number, boolean leaf, Page.Content content) throws IOException, DamagedException {
        return new Page(number, read(offset(number), pageSize), leaf, content);
    }

    byte @Nullable [] get(Meta.Tree tree, long key) throws IOException, DamagedException {
        Page leaf = leafFor(tree, key);
        int node = floor(leaf, tree, key);
        return leaf.key(node, tree.keyOrder()) == key ? value(leaf, node) : null;
    }

    long lastKey(Meta.Tree tree) throws IOException, DamagedException {
        Page leaf = leafFor(tree, Long.MAX_VALUE);
        return leaf.key(leaf.nodes() - 1, tree.keyOrder());
    }

    private Page leafFor(Meta.Tree tree, long key) throws IOException, DamagedException {
        Page page = page(tree.root(), tree.depth() == 1);
        for (int level = 2; level <= tree.depth(); level++) {
            page = page(page.child(floor(page, tree, key)), level == tree.depth());
        }
        return page;
    }

    private static int floor(Page page, Meta.Tree tree, long key) {
        int node = page.nodes() - 1;
        while (node > 0 && page.key(node, tree.keyOrder()) > key) {
            node--;
        }
        return node;
    }

    byte[] value(Page leaf, int node) throws IOException, DamagedException {
        if (!leaf.overflows(node)) {
            return leaf.inlineValue(node);
        }
        long first = leaf.overflowPage(node);
        long size = leaf.valueSize(node);
        Page.require(size + Page.HEADER_BYTES <= overflowPages(first) * pageSize, first, "is too small for its value");
        byte[] value = new byte[(int) size];
        fill(offset(first) + Page.HEADER_BYTES, ByteBuffer.wrap(value));
        return value;
    }

    /** The length of the run of overflow pages that starts at the given page. */
    long overflowPages(long first) throws IOException, DamagedException {
        ByteBuffer header = read(offset(first), Page.HEADER_BYTES);
        Page.requireType(first, header, Page.OVERFLOW);
        long pages = header.getInt(OVERFLOW_COUNT_AT);
        Page.require(
                pages > 0 && pages * pageSize < Integer.MAX_VALUE && offset(first + pages) <= channel.size(),
                first,
                "has a value that extends beyond the file");
        return pages;
    }

    private long offset(long page) throws DamagedException {
        Page.require(page >= 2 && page < Integer.MAX_VALUE, page, "does not exist");
        return page * pageSize;
    }

    private ByteBuffer read(long offset, int length) throws IOException, DamagedException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        fill(offset, bytes);
        return bytes.flip();
    }

    private void fill(long offset, ByteBuffer bytes) throws IOException, DamagedException {
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, offset + bytes.position()) < 0) {
                throw new DamagedException(name + " ends before byte " + (offset + bytes.limit())
                        + "; it was truncated or copied in part");
            }
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
