package io.raftify.storage.lmdb;

import com.google.protobuf.ByteString;
import io.raftify.storage.DamagedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Reads the {@code data.mdb} of an LMDB directory with named databases, without the native library. Internal to raftify:
 * only {@code raftify migrate} reads such files.
 */
public final class NamedDatabases implements Closeable {

    /** A key, and the position of its value in the file. */
    public record Entry(ByteString key, long page, int node) {}

    private final DataFile file;
    private final Map<String, List<Entry>> databases;

    /** Opens the file read-only and checks its whole structure. LMDB has no checksums, so callers must verify the values. */
    public NamedDatabases(Path path) throws IOException, DamagedException {
        this.file = new DataFile(path, 0);
        try {
            DataFile.Commits commits = file.commits();
            long latest = commits.latest().transaction();
            if (commits.previous().transaction() != latest - 1 || hidesACommit(file, commits.previous())) {
                throw new DamagedException("an LMDB meta page has a wrong transaction ID ("
                        + commits.previous().transaction() + " or " + latest + ")");
            }
            this.databases = StructureCheck.runOnDatabases(file, commits.latest());
        } catch (IOException | DamagedException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Whether the meta page that looks older describes another, complete commit, which may have been acknowledged. */
    private static boolean hidesACommit(DataFile file, Meta previous) throws IOException {
        try {
            long confirmed = StructureCheck.confirmedTransaction(file, previous);
            if (confirmed == Math.max(1, previous.transaction())) {
                return false;
            }
            // No commit has an ID below 1, not even an incomplete one.
            if (confirmed >= 1) {
                StructureCheck.runOnDatabases(file, previous.withTransaction(confirmed));
            }
            return true;
        } catch (DamagedException incomplete) {
            return false;
        }
    }

    /** Returns the entries of a database in key order. */
    public List<Entry> entries(String database) throws DamagedException {
        List<Entry> entries = databases.get(database);
        if (entries == null) {
            throw new DamagedException("the database '" + database + "' is missing");
        }
        return entries;
    }

    public byte[] value(Entry entry) throws IOException, DamagedException {
        return file.value(file.page(entry.page(), true, Page.Content.VALUES), entry.node());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
