package io.raftify.storage.memory;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.storage.EntryLog;
import io.raftify.storage.FailureFlag;
import io.raftify.storage.LogBounds;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The log as encoded entries by index. Encoded, because the engine goes on changing the objects it hands over and gets
 * back (it reuses the id of an entry as its own cursor), and a log must not change with them.
 */
final class InMemoryLog extends EntryLog {

    private final ConcurrentSkipListMap<Long, byte[]> entries = new ConcurrentSkipListMap<>();
    private volatile boolean closed;

    InMemoryLog(FailureFlag failure) {
        super(failure, LogBounds.emptyAt(1), List.of());
    }

    @Override
    protected Optional<LogEntry> read(long index) {
        if (closed) {
            throw new IllegalStateException("The in-memory log is closed");
        }
        return Optional.ofNullable(entries.get(index)).map(CODEC.decoder()::decode);
    }

    @Override
    protected boolean write(String what, LogBounds before, LogBounds after, List<LogEntry> appended) {
        if (!writable()) {
            return false;
        }
        entries.headMap(after.first(), false).clear();
        entries.tailMap(after.last(), false).clear();
        for (LogEntry entry : appended) {
            entries.put(entry.getId().getIndex(), CODEC.encoder().encode(entry));
        }
        return true;
    }

    boolean writable() {
        return closed ? failure.refuse("a write reached it after it was closed") : !failure.isUp();
    }

    long sizeBytes() {
        return entries.values().stream().mapToLong(encoded -> encoded.length).sum();
    }

    void close() {
        closed = true;
        entries.clear();
    }
}
