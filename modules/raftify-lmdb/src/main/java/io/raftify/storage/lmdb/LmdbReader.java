package io.raftify.storage.lmdb;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.internal.DataLayout;
import io.raftify.storage.DamagedException;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.LogBounds;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a store without changing or locking it, also while its member runs. A writer may reuse the pages being read, so each
 * lookup is validated against the meta pages afterwards and retried if necessary. The page structure as a whole can be
 * checked only while no member writes; checksums are always verified.
 */
final class LmdbReader implements StoreReader {

    private static final int MAX_ATTEMPTS = 100_000;

    private final Path dataDir;
    private final DataFile file;
    private final DataFile.Commits atOpen;
    private final Meta checked;
    private final Summary summary;

    private record Summary(Header header, LogBounds bounds) {}

    private interface Lookup<T> {
        T in(Meta.Tree database) throws IOException, DamagedException;
    }

    private LmdbReader(Path dataDir, DataFile file) throws IOException, DamagedException {
        this.dataDir = dataDir;
        this.file = file;
        this.atOpen = file.commits();
        this.checked = check(file, atOpen);
        this.summary = consistently(this::summarize);
    }

    static LmdbReader open(Path dataDir) throws IOException {
        return DataDirectory.look(dataDir, log -> {
            Path path = log.resolve(DataLayout.LMDB_LOG);
            if (Files.notExists(path)) {
                // Throws, and distinguishes a lost log from a directory that never had one.
                DataDirectory.identity(dataDir, null, "disk-id");
            }
            DataFile file = new DataFile(path);
            try {
                return new LmdbReader(dataDir, file);
            } catch (IOException | DamagedException | RuntimeException e) {
                file.close();
                throw e;
            }
        });
    }

    private static Meta check(DataFile file, DataFile.Commits commits) throws IOException, DamagedException {
        try {
            return StoredLog.check(file, commits).commit();
        } catch (DamagedException e) {
            if (file.commits().equals(commits)) {
                throw e;
            }
            return commits.latest();
        }
    }

    private Summary summarize(Meta.Tree database) throws IOException, DamagedException {
        Header header = Header.decode(file.get(database, Header.INDEX));
        return new Summary(header, header.bounds(file.lastKey(database)));
    }

    private <T> T consistently(Lookup<T> lookup) throws IOException, DamagedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            DataFile.Commits before = file.commits();
            Meta commit = before.equals(atOpen) ? checked : before.latest();
            try {
                T result = lookup.in(commit.main());
                // LMDB never overwrites a page of its last two commits.
                DataFile.Commits after = file.commits();
                if (after.equals(before) || after.previous().equals(commit)) {
                    return result;
                }
            } catch (DamagedException e) {
                if (file.commits().equals(before)) {
                    throw e;
                }
            }
        }
        throw new IOException("The log in " + dataDir + " changes too fast to be read. Retry, or stop the member.");
    }

    @Override
    public LogBounds bounds() {
        return summary.bounds();
    }

    @Override
    public Map<String, byte[]> records() {
        return Map.copyOf(summary.header().records());
    }

    @Override
    public LogEntry entry(long index) throws IOException {
        Optional<LogEntry> entry = DataDirectory.look(dataDir, log -> consistently(database -> find(database, index)));
        return entry.orElseThrow(() -> new IOException("Entry " + index + " is no longer in the log in " + dataDir
                + ": the running member truncated it. Retry, or stop the member."));
    }

    private Optional<LogEntry> find(Meta.Tree database, long index) throws IOException, DamagedException {
        byte[] value = file.get(database, index);
        if (value != null) {
            return Optional.of(Values.decode(index, value));
        }
        if (summarize(database).bounds().contains(index)) {
            throw new DamagedException("entry " + index + " is missing");
        }
        return Optional.empty();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
