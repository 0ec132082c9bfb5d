package io.raftify.storage.memory;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.node.FormatVersion;
import io.raftify.node.StorageStatus;
import io.raftify.storage.FailureFlag;
import io.raftify.storage.MemberStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Log, term and vote in memory. <b>Everything is lost when the process ends</b>, and a member that forgets its vote can
 * vote twice in one term: for tests only.
 */
public final class InMemoryMemberStore implements MemberStore {

    private final FailureFlag failure = new FailureFlag("The log in memory");
    private final InMemoryLog log = new InMemoryLog(failure);
    private final Map<String, byte[]> records = new ConcurrentHashMap<>();

    @Override
    public LogStorage log() {
        return log;
    }

    @Override
    public byte @Nullable [] record(String name) {
        return records.get(name);
    }

    @Override
    public boolean keep(String name, byte[] content) {
        if (!log.writable()) {
            return false;
        }
        records.put(name, content);
        return true;
    }

    /** With one, a member that loses everything at each restart would be on its way back for ever. */
    @Override
    public @Nullable String diskId() {
        return null;
    }

    @Override
    public StorageStatus status() {
        return new StorageStatus("memory", "none", null, FormatVersion.WRITTEN, log.sizeBytes(), null);
    }

    @Override
    public @Nullable String failure() {
        return failure.get();
    }

    /** No restart finds anything. */
    @Override
    public void checkInPlace() {}

    @Override
    public Purge beginPurge() {
        return () -> {};
    }

    @Override
    public void close() {
        log.close();
    }
}
