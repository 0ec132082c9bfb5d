package io.raftify.storage.lmdb;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.storage.EntryLog;
import io.raftify.storage.FailureFlag;
import io.raftify.storage.LogBounds;
import java.util.List;
import java.util.Optional;
import org.lmdbjava.Dbi;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * The log in LMDB; each write is one transaction. LMDB has no range delete, so truncating a prefix only moves the first
 * index in the header. That write and the following ones each delete a bounded number of truncated entries.
 */
final class LmdbLog extends EntryLog {

    private static final int DELETES_PER_TRUNCATION = 8192;
    private static final int MIN_DELETES_PER_APPEND = 128;

    private final LmdbMemberStore store;
    private long lowestStored;

    LmdbLog(LmdbMemberStore store, FailureFlag failure, StoredLog stored) {
        super(failure, stored.bounds(), stored.configurations());
        this.store = store;
        this.lowestStored = stored.lowestStored();
    }

    @Override
    protected Optional<LogEntry> read(long index) {
        return store.entry(index);
    }

    @Override
    protected boolean write(String what, LogBounds before, LogBounds after, List<LogEntry> appended) {
        if (after.equals(before) && lowestStored == after.first()) {
            return true;
        }
        if (after.isEmpty()) {
            lowestStored = after.first();
            return store.truncate(what, after.first(), Dbi::drop);
        }
        long from = lowestStored;
        long limit = appended.isEmpty() ? DELETES_PER_TRUNCATION : MIN_DELETES_PER_APPEND + 2L * appended.size();
        long to = Math.min(after.first(), from + limit);
        lowestStored = to;
        if (appended.isEmpty()) {
            return store.truncate(what, after.first(), (database, transaction) -> {
                delete(database, transaction, from, to);
                delete(database, transaction, after.last() + 1, before.last() + 1);
            });
        }
        List<byte[]> values = appended.stream().map(Values::encode).toList();
        return store.commit(what, (database, transaction) -> {
            delete(database, transaction, from, to);
            long index = before.last();
            for (byte[] value : values) {
                index++;
                database.put(transaction, Values.key(index), value, PutFlags.MDB_APPEND);
            }
        });
    }

    /** The file now holds no truncated entries. Called under this log's monitor. */
    void rewritten() {
        lowestStored = getFirstLogIndex();
    }

    private static void delete(Dbi<byte[]> database, Txn<byte[]> transaction, long from, long toExclusive) {
        for (long index = from; index < toExclusive; index++) {
            database.delete(transaction, Values.key(index));
        }
    }
}
