package io.raftify.storage.table;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Sorts the rows of one table through temporary files, so that each block is written once. Of equal keys, the last wins. */
final class ExternalSort implements Closeable {

    private static final int MAX_OPEN_RUNS = 256;

    private final TableDirectory directory;
    private final long runBytes;
    private final byte[] prefix;
    private final Manifest manifest;
    private final NavigableMap<byte[], byte[]> current = new TreeMap<>(Keys.ORDER);
    private final List<Path> runs = new ArrayList<>();
    private final List<RowReader> readers = new ArrayList<>();
    private long bytes;

    ExternalSort(TableDirectory directory, long table, long runBytes) {
        this.directory = directory;
        this.runBytes = runBytes;
        this.prefix = Keys.prefix(table);
        this.manifest = new Manifest(0, Manifest.COMPLETE, 0, 0, table + 1, Map.of("", table));
    }

    void add(byte[] key, byte[] value) throws IOException {
        Table.requireValid(key, value);
        current.put(Keys.join(prefix, key), value);
        bytes += Row.heapBytes(key, value);
        if (bytes >= runBytes) {
            spill();
        }
    }

    /** Moves the rows to a temporary file, unless they are meant to stay in the heap. */
    void releaseHeap() throws IOException {
        if (!current.isEmpty() && runBytes != Long.MAX_VALUE) {
            discard(List.of());
            spill();
        }
    }

    private void spill() throws IOException {
        directory.create();
        List<Path> combined = runs.size() == MAX_OPEN_RUNS ? List.copyOf(runs) : List.of();
        Rows rows = combined.isEmpty() ? Rows.of(current) : sorted();
        runs.add(0, directory.temporaryFile());
        RowEncoder.write(runs.get(0), manifest, rows, directory.room());
        discard(combined);
        current.clear();
        bytes = 0;
    }

    Rows sorted() throws IOException {
        List<Rows> sources = new ArrayList<>(List.of(Rows.of(current)));
        for (Path run : runs) {
            RowReader reader = new RowReader(run);
            readers.add(reader);
            sources.add(reader.rows());
        }
        return Rows.merge(sources, false);
    }

    private void discard(List<Path> spent) throws IOException {
        for (RowReader reader : readers) {
            reader.close();
        }
        readers.clear();
        spent.forEach(TableDirectory::delete);
        runs.removeAll(spent);
    }

    @Override
    public void close() throws IOException {
        discard(List.copyOf(runs));
    }
}
