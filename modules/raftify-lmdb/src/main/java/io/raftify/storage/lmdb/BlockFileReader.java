package io.raftify.storage.lmdb;

import io.raftify.storage.DamagedException;
import io.raftify.storage.table.BlockFile;
import io.raftify.storage.table.DamagedTablesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Reads a block file without the native library. Like {@link LmdbReader}, it retries a lookup that a writer has overtaken. */
final class BlockFileReader implements BlockFile {

    private static final int MAX_ATTEMPTS = 100_000;
    private static final int CACHED_PAGES = 64;

    private final Path path;
    private final DataFile file;

    /** Pages of {@link #commits}. */
    private final Map<Long, Page> pages = new HashMap<>();

    private DataFile.Commits commits;

    private BlockFileReader(Path path, DataFile file) throws IOException, DamagedException {
        this.path = path;
        this.file = file;
        this.commits = file.commits();
        try {
            StructureCheck.runOnBlocks(file, commits.latest());
        } catch (DamagedException found) {
            if (!refresh()) {
                throw found;
            }
        }
    }

    static BlockFileReader open(Path path) throws IOException {
        try {
            DataFile file = new DataFile(path);
            try {
                return new BlockFileReader(path, file);
            } catch (IOException | DamagedException | RuntimeException rejected) {
                file.close();
                throw rejected;
            }
        } catch (DamagedException found) {
            throw new DamagedTablesException(path, String.valueOf(found.getMessage()));
        }
    }

    /** Returns whether a writer has committed since the last call. */
    private boolean refresh() throws IOException, DamagedException {
        DataFile.Commits now = file.commits();
        boolean changed = !now.equals(commits);
        if (changed || pages.size() > CACHED_PAGES) {
            pages.clear();
        }
        commits = now;
        return changed;
    }

    @Override
    public synchronized int blockBytes() {
        return commits.latest().pageSize() - Page.HEADER_BYTES;
    }

    @Override
    public synchronized Map.@Nullable Entry<byte[], byte[]> ceiling(byte[] key) throws IOException {
        try {
            return findConsistently(key);
        } catch (DamagedException found) {
            throw new DamagedTablesException(path, String.valueOf(found.getMessage()));
        }
    }

    private Map.@Nullable Entry<byte[], byte[]> findConsistently(byte[] key) throws IOException, DamagedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                Meta.Tree tree = commits.latest().main();
                Map.Entry<byte[], byte[]> found = tree.depth() == 0 ? null : find(tree.root(), tree.depth(), key);
                if (!refresh()) {
                    return found;
                }
            } catch (DamagedException found) {
                if (!refresh()) {
                    throw found;
                }
            }
        }
        throw new IOException(path + " changes too fast to be read. Retry, or stop the member.");
    }

    private Map.@Nullable Entry<byte[], byte[]> find(long number, int height, byte[] key)
            throws IOException, DamagedException {
        Page page = pages.get(number);
        if (page == null || page.isLeaf() != (height == 1)) {
            page = file.page(number, height == 1, Page.Content.BLOCKS);
            pages.put(number, page);
        }
        int node = page.ceiling(key);
        if (page.isLeaf()) {
            return node == page.nodes() ? null : entry(page, node);
        }
        Map.Entry<byte[], byte[]> found = find(page.child(node - 1), height - 1, key);
        return found != null || node == page.nodes() ? found : find(page.child(node), height - 1, key);
    }

    private Map.Entry<byte[], byte[]> entry(Page leaf, int node) throws IOException, DamagedException {
        long first = leaf.overflowPage(node);
        long expected =
                Page.overflowPages(leaf.valueSize(node), commits.latest().pageSize());
        Page.require(file.overflowPages(first) == expected, first, "has an invalid header");
        return Map.entry(leaf.keyBytes(node), file.value(leaf, node));
    }

    @Override
    public void write(List<byte[]> removed, SortedMap<byte[], byte[]> added) throws IOException {
        throw new IOException(path + " is open for reading only");
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException ignored) {
            // Nothing was written.
        }
    }
}
