package io.raftify.storage.table;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The keys that recent log entries have changed, in bounded memory. One thread writes at a time, and any thread may read. */
final class ChangeJournal {

    private static final int CHUNK_BYTES = 16 << 10;
    private static final long MAX_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32);

    /** A record holds the distance of its entry from the chunk's first, and the length of its key. */
    private static final int HEADER_BYTES = 2 * Character.BYTES;

    private static final class Chunk {
        final ByteBuffer records = ByteBuffer.allocate(CHUNK_BYTES);
        final long first;
        long last;

        Chunk(long first) {
            this.first = first;
        }
    }

    private final long maxChunks;
    private final Deque<Chunk> chunks = new ArrayDeque<>();

    /** The changes of all later entries are known. */
    private long completeAfter = Long.MAX_VALUE;

    private long index;

    ChangeJournal() {
        this(MAX_BYTES);
    }

    ChangeJournal(long maxBytes) {
        this.maxChunks = Math.max(1, maxBytes / CHUNK_BYTES);
    }

    /** Forgets everything, and records the changes after this entry. */
    synchronized void begin(long after) {
        chunks.clear();
        completeAfter = after;
    }

    /** The following changes belong to this entry. */
    void at(long entry) {
        index = entry;
    }

    long index() {
        return index;
    }

    /** Takes a key with its table's prefix. */
    synchronized void changed(byte[] key) {
        if (index <= completeAfter) {
            return;
        }
        Chunk chunk = chunks.peekLast();
        if (chunk == null
                || chunk.records.remaining() < HEADER_BYTES + key.length
                || index < chunk.last
                || index - chunk.first > Character.MAX_VALUE) {
            if (chunks.size() == maxChunks) {
                completeAfter = Math.max(completeAfter, chunks.remove().last);
            }
            chunk = new Chunk(index);
            chunks.add(chunk);
        }
        chunk.last = index;
        chunk.records
                .putChar((char) (index - chunk.first))
                .putChar((char) key.length)
                .put(key);
    }

    /**
     * The changes after an entry; null if they are no longer known. The function gives the keys of a table ID, without their prefix, and
     * does not delay the writer.
     */
    synchronized @Nullable LongFunction<SortedSet<byte[]>> after(long base) {
        if (base < completeAfter) {
            return null;
        }
        List<Map.Entry<Long, ByteBuffer>> fixed = chunks.stream()
                .filter(chunk -> chunk.last > base)
                .map(chunk -> Map.entry(chunk.first, chunk.records.duplicate().flip()))
                .toList();
        return table -> {
            SortedSet<byte[]> keys = new TreeSet<>(Keys.ORDER);
            fixed.forEach(
                    chunk -> collect(chunk.getValue().duplicate(), base - chunk.getKey(), Keys.prefix(table), keys));
            return keys;
        };
    }

    private static void collect(ByteBuffer records, long afterDistance, byte[] prefix, Set<byte[]> keys) {
        while (records.hasRemaining()) {
            int distance = records.getChar();
            byte[] key = new byte[records.getChar()];
            records.get(key);
            if (distance > afterDistance && Arrays.mismatch(prefix, key) == prefix.length) {
                keys.add(Arrays.copyOfRange(key, prefix.length, key.length));
            }
        }
    }
}
