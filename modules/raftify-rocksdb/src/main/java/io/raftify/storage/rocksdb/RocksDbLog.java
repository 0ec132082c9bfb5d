package io.raftify.storage.rocksdb;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.storage.DamagedException;
import io.raftify.storage.EntryLog;
import io.raftify.storage.FailureFlag;
import io.raftify.storage.LogBounds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksIterator;

/** The log in RocksDB. One call that writes is one batch; what is truncated is deleted as a range. */
final class RocksDbLog extends EntryLog {

    /** Begins the key of every entry. */
    private static final byte ENTRY = 0;

    private final RocksDbMemberStore store;

    /** What a pass over the whole log found when it was opened. Damage is met before this member votes or answers. */
    record Stored(LogBounds bounds, List<Long> configurations) {}

    RocksDbLog(RocksDbMemberStore store, FailureFlag failure, Stored stored) {
        super(failure, stored.bounds, stored.configurations);
        this.store = store;
    }

    /** Big endian, so that RocksDB's order is the log's. */
    static byte[] key(long index) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(ENTRY).putLong(index).array();
    }

    private static long index(byte[] key) {
        return ByteBuffer.wrap(key).getLong(1);
    }

    static Stored read(Database database) throws IOException, DamagedException {
        long first = index(database.require(RocksDbMemberStore.FIRST_INDEX));
        return database.use(rocks -> {
            List<Long> configurations = new ArrayList<>();
            long next = first;
            try (RocksIterator values = rocks.newIterator()) {
                for (values.seek(key(first)); values.isValid() && values.key()[0] == ENTRY; values.next()) {
                    long index = index(values.key());
                    if (index != next) {
                        throw new DamagedException("entry " + next + " is missing before entry " + index);
                    }
                    if (isConfiguration(CODEC.decoder().decode(values.value()))) {
                        configurations.add(index);
                    }
                    next++;
                }
                values.status(); // an error ends it, too
            }
            return new Stored(new LogBounds(first, next - 1), configurations);
        });
    }

    @Override
    protected Optional<LogEntry> read(long index) {
        return store.get("reading entry " + index, key(index)).map(CODEC.decoder()::decode);
    }

    @Override
    protected boolean write(String what, LogBounds before, LogBounds after, List<LogEntry> appended) {
        if (after.equals(before)) {
            return true;
        }
        return store.write(what, batch -> {
            if (appended.isEmpty()) {
                batch.put(RocksDbMemberStore.FIRST_INDEX, key(after.first()));
                batch.deleteRange(key(0), key(after.first()));
                batch.deleteRange(key(after.last() + 1), key(Long.MAX_VALUE));
            }
            for (LogEntry entry : appended) {
                batch.put(key(entry.getId().getIndex()), CODEC.encoder().encode(entry));
            }
        });
    }
}
