package io.raftify.engine;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.raftify.internal.DataLayout;
import io.raftify.internal.FileAccess;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.member.consensus.Membership;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStartException;
import io.raftify.node.StorageType;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.EntryLog;
import io.raftify.storage.LogBounds;
import io.raftify.storage.MemberStoreProvider;
import io.raftify.storage.StoreReader;
import io.raftify.storage.StoredType;
import io.raftify.storage.TermAndVote;
import io.raftify.storage.table.SnapshotTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What is in a member's data directory, whether or not a member uses it: nothing is written there, and nothing locked. What a member would not
 * start with is a {@link NodeStartException}, as it would be then.
 *
 * @param dataDir the directory, a copy of it, or an unpacked backup
 */
public record MemberFiles(Path dataDir) {

    /**
     * An entry of the log. What is about a command is null if it holds none.
     *
     * @param time when it was proposed, by the proposer's clock
     * @param proposer the member on which it was called
     * @param bytes of the command, with its arguments
     * @param members who belongs to the cluster from here on; null if it does not say
     */
    public record Entry(
            long index,
            long term,
            @Nullable Instant time,
            @Nullable String proposer,
            @Nullable String call,
            @Nullable Integer bytes,
            @Nullable Membership members) {}

    /**
     * The newest snapshot.
     *
     * @param index of the last entry that it covers
     * @param term of that entry
     * @param bytes of state
     */
    public record Snapshot(long index, long term, Membership members, long bytes) {}

    /**
     * What a member must not forget.
     *
     * @param votedFor in this term; null for nobody
     * @param firstIndex of the log, which is empty if {@code lastIndex} is less
     * @param members by the newest entry or snapshot that says so
     */
    public record Metadata(
            String nodeId,
            String cluster,
            String created,
            long term,
            @Nullable String votedFor,
            long firstIndex,
            long lastIndex,
            Membership members,
            @Nullable Snapshot snapshot) {}

    /**
     * Entries, oldest first.
     *
     * @param from the first index; null for the newest
     * @param most how many
     * @param name what to call a command, which does not show its arguments
     */
    public List<Entry> log(@Nullable Long from, int most, Function<CommittedCommand, @Nullable String> name)
            throws IOException {
        List<Entry> entries = new ArrayList<>();
        try (StoreReader log = store()) {
            LogBounds bounds = log.bounds();
            long first = Math.max(bounds.first(), from != null ? from : bounds.last() - most + 1);
            for (long index = first; index <= bounds.last() && entries.size() < most; index++) {
                entries.add(described(log.entry(index), name));
            }
        }
        return entries;
    }

    /** The store type; {@code file} if the directory does not show one. */
    public String storageType() {
        return Objects.requireNonNullElse(StoredType.of(dataDir), StorageType.FILE);
    }

    /** Opens the directory's store read-only, whatever its type. */
    public StoreReader store() throws IOException {
        String type = storageType();
        for (MemberStoreProvider provider : ServiceLoader.load(MemberStoreProvider.class)) {
            if (provider.name().equals(type)) {
                StoreReader store = provider.read(dataDir);
                try {
                    identity(store, "disk-id");
                    return store;
                } catch (IOException | RuntimeException rejected) {
                    store.close();
                    throw rejected;
                }
            }
        }
        throw new IOException("It holds a '" + type + "' store. Add that store's provider to the class path.");
    }

    private String identity(StoreReader store, String field) throws IOException {
        return DataDirectory.look(
                dataDir, log -> DataDirectory.identity(dataDir, store.records().get(StoreReader.IDENTITY), field));
    }

    private static Entry described(LogEntry entry, Function<CommittedCommand, @Nullable String> name) {
        long index = entry.getId().getIndex();
        long term = entry.getId().getTerm();
        CommittedCommand command =
                entry.getType() == EntryType.ENTRY_TYPE_DATA ? ExactlyOnce.read(index, term, entry.getData()) : null;
        if (command == null) {
            Membership members = EntryLog.isConfiguration(entry) ? members(entry) : null;
            return new Entry(index, term, null, null, null, null, members);
        }
        Instant time = Instant.ofEpochMilli(command.time());
        return new Entry(index, term, time, command.proposer(), name.apply(command), command.bytes().length, null);
    }

    private static Membership members(LogEntry entry) {
        return EngineNames.membership(EntryLog.configuration(entry).getConf());
    }

    public Metadata metadata() throws IOException {
        try (StoreReader log = store()) {
            StablePBMeta vote = TermAndVote.parse(log.records().get(TermAndVote.RECORD));
            Snapshot snapshot = snapshot();
            LogEntry members = log.lastConfiguration();
            return new Metadata(
                    identity(log, "node-id"),
                    identity(log, "cluster"),
                    identity(log, "created"),
                    vote.getTerm(),
                    EngineNames.nodeId(PeerId.parsePeer(vote.getVotedfor())),
                    log.bounds().first(),
                    log.bounds().last(),
                    members != null ? members(members) : snapshot != null ? snapshot.members() : Membership.NONE,
                    snapshot);
        }
    }

    /** Null if there is none. */
    public @Nullable Snapshot snapshot() throws IOException {
        return newest(MemberFiles::read);
    }

    /** Like {@link #snapshot()}, but also verifies the checksum of the state. */
    public @Nullable Snapshot verifiedSnapshot() throws IOException {
        return newest(snapshot -> {
            VerifiedSnapshots.verifyState(snapshot);
            return read(snapshot);
        });
    }

    /** The tables of the newest snapshot; null if there is no snapshot. */
    public SnapshotTables.@Nullable Summary tables() throws IOException {
        return newest(snapshot -> SnapshotTables.describe(snapshot.resolve(DataLayout.SNAPSHOT_STATE)));
    }

    /** Reads what a state machine wrote. */
    @FunctionalInterface
    public interface StateReader<T> {
        T read(StoredSnapshot state) throws IOException;
    }

    /** Reads the state machine's part of the newest snapshot, without its tables; null if there is no snapshot. */
    public <T> @Nullable T state(StateReader<T> reader) throws IOException {
        return newest(
                snapshot -> reader.read(SnapshotFile.stateMachinePart(snapshot.resolve(DataLayout.SNAPSHOT_STATE))));
    }

    private interface Reading<T> {
        T from(Path snapshot) throws IOException;
    }

    private <T> @Nullable T newest(Reading<T> reading) throws IOException {
        String earlier = null;
        Path newest = SnapshotFile.newest(snapshots());
        while (newest != null) {
            try {
                VerifiedSnapshots.verify(newest);
                return reading.from(newest);
            } catch (IOException | NodeStartException found) {
                Path next = SnapshotFile.newest(snapshots());
                // Damage to the block file outlasts snapshots. Every other message names its snapshot.
                if (newest.equals(next) || found.toString().equals(earlier)) {
                    throw found;
                }
                earlier = found instanceof NodeStartException ? found.toString() : null;
                newest = next; // A member has replaced it.
            }
        }
        return null;
    }

    private Path snapshots() {
        return dataDir.resolve(DataLayout.SNAPSHOTS);
    }

    private static Snapshot read(Path snapshot) throws IOException {
        SnapshotMeta meta = VerifiedSnapshots.metaTable(snapshot).getMeta();
        Configuration members = new Configuration();
        meta.getPeersList().forEach(peer -> members.addPeer(PeerId.parsePeer(peer)));
        meta.getLearnersList().forEach(peer -> members.addLearner(PeerId.parsePeer(peer)));
        return new Snapshot(
                meta.getLastIncludedIndex(),
                meta.getLastIncludedTerm(),
                EngineNames.membership(members),
                Files.size(snapshot.resolve(DataLayout.SNAPSHOT_STATE)));
    }

    /** Reads everything, one entry after the other. What is damaged, and what to do; empty if nothing is. */
    public List<String> damage() throws IOException {
        List<String> damage;
        try {
            damage = scan();
        } catch (IOException | UncheckedIOException failed) {
            requireAccess(failed);
            throw failed;
        }
        if (!damage.isEmpty()) {
            requireAccess(null);
        }
        return damage;
    }

    private void requireAccess(@Nullable Exception cause) throws IOException {
        String denied = FileAccess.deniedToReader(dataDir);
        if (denied != null) {
            throw new IOException(denied, cause);
        }
    }

    private List<String> scan() throws IOException {
        List<String> damage = new ArrayList<>();
        long first = 1;
        try (StoreReader log = store()) {
            first = log.bounds().first();
            UnpackedBackup.requireUnmixed(dataDir, first, log.bounds().last());
        } catch (NodeStartException found) {
            if (found.reason() == NodeStartException.Reason.DIRECTORY_UNWRITABLE) {
                throw new IOException(found.getMessage(), found);
            }
            damage.add(String.valueOf(found.getMessage()));
        } catch (NoSuchFileException none) {
            // A backup has no log.
            if (SnapshotFile.newest(snapshots()) == null) {
                throw none;
            }
        }
        try {
            Snapshot newest = newest(snapshot -> {
                VerifiedSnapshots.verifyState(snapshot);
                // Read first: a running member replaces its snapshot while the tables are scanned.
                Snapshot found = read(snapshot);
                VerifiedSnapshots.verifyTables(snapshot);
                return found;
            });
            if (first > (newest == null ? 0 : newest.index()) + 1) {
                throw SnapshotFile.missing(snapshots(), first);
            }
        } catch (NodeStartException found) {
            damage.add(String.valueOf(found.getMessage()));
        }
        return damage;
    }
}
