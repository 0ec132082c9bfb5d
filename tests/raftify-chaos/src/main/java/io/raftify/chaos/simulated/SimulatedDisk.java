package io.raftify.chaos.simulated;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.raftify.node.StorageStatus;
import io.raftify.storage.MemberStore;
import io.raftify.storage.memory.InMemoryMemberStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A disk that outlives processes. What was not synced when one ends is there in part: any beginning of it. A sync that fails is the
 * last one of that process, as {@link MemberStore} promises.
 */
final class SimulatedDisk implements MemberStore, RaftStore {

    private final String id;

    /** The engine has a log of its own here. */
    private final LogStorage unusedLog = new InMemoryMemberStore().log();

    private Map<String, byte[]> records = new HashMap<>();
    private @Nullable RaftEndpointPersistentState self;
    private @Nullable RaftGroupMembersView first;
    private @Nullable RaftTermPersistentState term;
    private NavigableMap<Long, LogEntry> log = new TreeMap<>();
    private @Nullable SnapshotChunk snapshot;
    private final List<Runnable> unsynced = new ArrayList<>();
    private boolean failing;
    private @Nullable String failure;

    /** A new one. */
    SimulatedDisk() {
        long one = Simulation.current().random().nextLong();
        id = new UUID(one, ~one).toString();
    }

    private SimulatedDisk(SimulatedDisk before) {
        id = before.id;
        records = before.records;
        self = before.self;
        first = before.first;
        term = before.term;
        log = before.log;
        snapshot = before.snapshot;
    }

    /** What the next process finds. */
    SimulatedDisk afterCrash() {
        int kept = Simulation.current().random().nextInt(unsynced.size() + 1);
        unsynced.subList(0, kept).forEach(Runnable::run);
        unsynced.clear();
        failure = "its process has ended";
        return new SimulatedDisk(this);
    }

    /** The next sync fails. */
    void fail() {
        failing = true;
    }

    boolean isNew() {
        return self == null || first == null;
    }

    long lastIndex() {
        return Math.max(log.isEmpty() ? 0 : log.lastKey(), snapshot == null ? 0 : snapshot.getIndex());
    }

    long storedTerm() {
        return term == null ? 0 : term.getTerm();
    }

    RestoredRaftState restored() {
        DefaultRaftModelFactory models = new DefaultRaftModelFactory();
        SnapshotEntry entry = snapshot == null
                ? null
                : models.createSnapshotEntryBuilder()
                        .setIndex(snapshot.getIndex())
                        .setTerm(snapshot.getTerm())
                        .setSnapshotChunks(List.of(snapshot))
                        .setGroupMembersView(snapshot.getGroupMembersView())
                        .build();
        long next = snapshot == null ? 1 : snapshot.getIndex() + 1;
        List<LogEntry> entries = new ArrayList<>();
        for (LogEntry each : log.tailMap(next, true).values()) {
            if (each.getIndex() != next++) {
                break;
            }
            entries.add(each);
        }
        return new RestoredRaftState(
                Objects.requireNonNull(self),
                Objects.requireNonNull(first),
                term != null
                        ? term
                        : models.createRaftTermPersistentStateBuilder()
                                .setTerm(0)
                                .build(),
                entry,
                entries);
    }

    private void sync(Runnable change) throws IOException {
        unsynced.add(change);
        flush();
    }

    @Override
    public void flush() throws IOException {
        if (failing) {
            failing = false;
            failure = "a sync failed";
        }
        if (failure != null) {
            throw new IOException(failure);
        }
        unsynced.forEach(Runnable::run);
        unsynced.clear();
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) throws IOException {
        sync(() -> self = state);
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) throws IOException {
        sync(() -> first = members);
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) throws IOException {
        sync(() -> term = state);
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        List<LogEntry> copy = List.copyOf(entries);
        unsynced.add(() -> copy.forEach(entry -> log.put(entry.getIndex(), entry)));
    }

    /** The engine's snapshots have one chunk each here. */
    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        unsynced.add(() -> snapshot = chunk);
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        unsynced.add(() -> log.tailMap(index, true).clear());
    }

    @Override
    public void truncateLogEntriesUntil(long index) {
        unsynced.add(() -> log.headMap(index, true).clear());
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        // The one before was replaced when this one came.
    }

    @Override
    public LogStorage log() {
        return unusedLog;
    }

    @Override
    public byte @Nullable [] record(String name) {
        return records.get(name);
    }

    @Override
    public boolean keep(String name, byte[] content) {
        try {
            sync(() -> records.put(name, content));
            return true;
        } catch (IOException failed) {
            return false;
        }
    }

    @Override
    public String diskId() {
        return id;
    }

    @Override
    public StorageStatus status() {
        return new StorageStatus("simulated", "synced", null, 1, 0, null);
    }

    @Override
    public @Nullable String failure() {
        return failure;
    }

    @Override
    public void checkInPlace() {}

    @Override
    public void close() {}
}
