package io.raftify.storage.lmdb;

import io.raftify.internal.DataLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.lmdbjava.PutFlags;

/** A log file that is written under a temporary name, so that it is complete or absent after a crash. */
final class NewLogFile {

    private static final int TRANSACTION_BYTES = 4 << 20;

    private final Path target;
    private final Path temporary;

    NewLogFile(Path target) {
        this.target = target;
        this.temporary = target.resolveSibling(DataLayout.LMDB_LOG + DataLayout.NEW_SUFFIX);
    }

    /** Writes and syncs the header, and the stored values of the entries from the header's first index on. */
    void write(Header header, long mapSize, long lastIndex, LongFunction<byte @Nullable []> values) throws IOException {
        delete();
        try (Environment created = new Environment(temporary, mapSize)) {
            created.write(
                    (database, transaction) -> database.put(transaction, Values.key(Header.INDEX), header.encode()));
            for (long next = header.firstIndex(); next <= lastIndex; ) {
                long first = next;
                List<byte[]> batch = read(first, lastIndex, values);
                created.write((database, transaction) -> {
                    for (int i = 0; i < batch.size(); i++) {
                        database.put(transaction, Values.key(first + i), batch.get(i), PutFlags.MDB_APPEND);
                    }
                });
                next += batch.size();
            }
        } catch (LmdbException | UncheckedIOException failed) {
            throw new IOException(temporary + " could not be written: " + failed.getMessage(), failed);
        }
        Files.delete(Environment.lockFile(temporary));
    }

    private List<byte[]> read(long first, long last, LongFunction<byte @Nullable []> values) throws IOException {
        List<byte[]> batch = new ArrayList<>();
        long bytes = 0;
        for (long index = first; index <= last && bytes < TRANSACTION_BYTES; index++) {
            byte[] value = values.apply(index);
            if (value == null) {
                throw new IOException("entry " + index + " is missing in " + target + ". Run 'raftify repair'");
            }
            batch.add(value);
            bytes += value.length;
        }
        return batch;
    }

    void moveIntoPlace() throws IOException {
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    }

    void delete() throws IOException {
        Files.deleteIfExists(temporary);
        Files.deleteIfExists(Environment.lockFile(temporary));
    }
}
