package io.raftify.storage.table;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Blocks in the heap, for a member without a data directory or without {@code raftify-lmdb}. */
final class HeapBlockFile implements BlockFile {

    private final NavigableMap<byte[], byte[]> blocks = new TreeMap<>(Keys.ORDER);
    private boolean closed;

    @Override
    public int blockBytes() {
        return 4_096;
    }

    @Override
    public synchronized Map.@Nullable Entry<byte[], byte[]> ceiling(byte[] key) throws IOException {
        requireOpen();
        return blocks.ceilingEntry(key);
    }

    @Override
    public synchronized void write(List<byte[]> removed, SortedMap<byte[], byte[]> added) throws IOException {
        requireOpen();
        removed.forEach(blocks::remove);
        blocks.putAll(added);
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("The tables are closed");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        blocks.clear();
    }
}
