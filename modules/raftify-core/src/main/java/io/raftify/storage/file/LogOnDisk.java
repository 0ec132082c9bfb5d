package io.raftify.storage.file;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.storage.DamagedException;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.EntryLog;
import io.raftify.storage.LogBounds;
import io.raftify.storage.StoreReader;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The log in a data directory, read and checked as a member does it when it starts; a member may go on writing to it. Changes nothing. */
public final class LogOnDisk implements StoreReader {

    /** A member that writes deletes files now and then. */
    private static final int TRIES = 10;

    private final Path dataDir;
    private final LogFiles files;

    /**
     * @throws IOException if there is none, or it cannot be read
     * @throws io.raftify.node.NodeStartException if a member would not start with it
     */
    public LogOnDisk(Path dataDir) throws IOException {
        this.dataDir = dataDir;
        this.files = DataDirectory.look(dataDir, LogOnDisk::read);
        identity("disk-id");
    }

    private static LogFiles read(Path log) throws IOException, DamagedException {
        for (int tries = 1; ; tries++) {
            try {
                return LogFiles.look(log);
            } catch (FileNotFoundException | NoSuchFileException deleted) {
                if (tries == TRIES) {
                    throw deleted;
                }
            }
        }
    }

    /** What {@code member.id} says under this name. */
    public String identity(String field) throws IOException {
        return DataDirectory.look(
                dataDir, log -> DataDirectory.identity(dataDir, files.record(FileMemberStore.IDENTITY), field));
    }

    /** As of {@link io.raftify.storage.MemberStore#record}. */
    public byte @Nullable [] record(String name) {
        return files.record(name);
    }

    @Override
    public Map<String, byte[]> records() {
        return files.records();
    }

    @Override
    public LogBounds bounds() {
        return files.bounds();
    }

    /** An entry within the bounds. */
    @Override
    public LogEntry entry(long index) throws IOException {
        return DataDirectory.look(dataDir, log -> {
            byte[] entry = files.entry(index);
            LogEntry decoded = entry == null ? null : EntryLog.CODEC.decoder().decode(entry);
            if (decoded == null) {
                throw new DamagedException("entry " + index + " is missing");
            }
            return decoded;
        });
    }

    /** The last entry that says who belongs to the cluster; null if none does. */
    @Override
    public @Nullable LogEntry lastConfiguration() throws IOException {
        return files.configurations().isEmpty()
                ? null
                : entry(files.configurations().last());
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
