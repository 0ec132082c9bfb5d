package io.raftify.storage.rocksdb;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.internal.DataLayout;
import io.raftify.storage.DamagedException;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.EntryLog;
import io.raftify.storage.LogBounds;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads a {@link PrivateCopy} of a RocksDB store. Not thread-safe. */
final class RocksDbReader implements StoreReader {

    private static final int ATTEMPTS = 10;

    private final Path dataDir;
    private final PrivateCopy copy;
    private final Options options;
    private final RocksDB rocks;
    private final Map<String, byte[]> records = new TreeMap<>();
    private final LogBounds bounds;

    private RocksDbReader(Path dataDir, PrivateCopy copy) throws IOException, DamagedException {
        this.dataDir = dataDir;
        this.copy = copy;
        this.options = Database.options().setCreateIfMissing(false);
        RocksDB opened = null;
        boolean complete = false;
        try {
            opened = RocksDB.openReadOnly(options, copy.path().toString());
            this.rocks = opened;
            this.bounds = scan(opened, records);
            complete = true;
        } catch (RocksDBException e) {
            String message = String.valueOf(e.getMessage())
                    .replace(
                            copy.path().toString(),
                            dataDir.resolve(DataLayout.LOG).toString());
            throw Database.translated(new RocksDBException(message, e.getStatus()));
        } finally {
            if (!complete) {
                if (opened != null) {
                    opened.close();
                }
                options.close();
                copy.close();
            }
        }
    }

    static RocksDbReader open(Path dataDir) throws IOException {
        Database.loadLibrary();
        return DataDirectory.look(dataDir, log -> {
            // A running member replaces files. A view taken meanwhile may look damaged or lack entries.
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                Set<Path> before = files(log);
                if (!before.contains(log.resolve(DataLayout.ROCKSDB_CURRENT))) {
                    throw new DamagedException("its file 'CURRENT' is missing");
                }
                try {
                    RocksDbReader reader = new RocksDbReader(dataDir, PrivateCopy.of(before));
                    if (before.stream().allMatch(Files::exists)) {
                        return reader;
                    }
                    reader.close();
                } catch (IOException | DamagedException e) {
                    if (before.equals(files(log))) {
                        throw e;
                    }
                }
            }
            throw new IOException("The files in " + log + " keep changing. Retry, or stop the member first.");
        });
    }

    private static Set<Path> files(Path log) throws IOException {
        try (Stream<Path> files = Files.list(log)) {
            return files.collect(Collectors.toSet());
        }
    }

    /** Reads every value, which verifies its checksum, and collects the records. */
    private static LogBounds scan(RocksDB rocks, Map<String, byte[]> records)
            throws RocksDBException, DamagedException {
        byte[] firstKey = rocks.get(RocksDbMemberStore.FIRST_INDEX);
        if (firstKey == null) {
            throw new DamagedException("the record 'first-index' is missing");
        }
        long first = ByteBuffer.wrap(firstKey).getLong(1);
        long next = first;
        try (RocksIterator values = rocks.newIterator()) {
            for (values.seek(firstKey); values.isValid(); values.next()) {
                byte[] key = values.key();
                if (Arrays.equals(key, RocksDbLog.key(next))) {
                    next++;
                } else if (key[0] == firstKey[0]) {
                    throw new DamagedException("entry " + next + " is missing");
                } else if (!Arrays.equals(key, RocksDbMemberStore.FIRST_INDEX)) {
                    records.put(new String(key, 1, key.length - 1, StandardCharsets.UTF_8), values.value());
                }
            }
            values.status();
        }
        return new LogBounds(first, next - 1);
    }

    @Override
    public LogBounds bounds() {
        return bounds;
    }

    @Override
    public LogEntry entry(long index) throws IOException {
        if (!rocks.isOwningHandle()) {
            throw new IOException("The reader of " + dataDir + " is closed");
        }
        return DataDirectory.look(dataDir, log -> {
            try {
                byte[] value = rocks.get(RocksDbLog.key(index));
                LogEntry entry = value == null ? null : EntryLog.CODEC.decoder().decode(value);
                if (entry == null) {
                    throw new DamagedException("entry " + index + " is missing");
                }
                return entry;
            } catch (RocksDBException e) {
                throw Database.translated(e);
            }
        });
    }

    @Override
    public Map<String, byte[]> records() {
        return Map.copyOf(records);
    }

    @Override
    public void close() {
        rocks.close();
        options.close();
        copy.close();
    }
}
