package io.raftify.member.dedup;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftify.internal.FormatFeature;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.wire.ClientStamp;
import io.raftify.member.wire.Entry;
import io.raftify.node.CommittedCommand;
import io.raftify.node.FormatVersion;
import io.raftify.node.KeyPolicy;
import io.raftify.node.PeerTables;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.seam.Referee;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Gives each command to the state machine once, however often it stands in the log, and answers every other entry of it with what
 * became of it then. The same on every member at the same index. Used by the thread that applies.
 */
public final class ExactlyOnce {

    /** Precedes the sessions of clients in a snapshot, where the keys would begin otherwise. */
    private static final int CLIENTS_MARKER = -2;

    private final StateMachine stateMachine;
    private final FormatLevel format;
    private volatile LogTime time = new LogTime();
    private Sessions sessions = new Sessions();
    private Sessions clients = Sessions.ofClients();
    private volatile KeyStore keyed = new KeyedOutcomes();
    private volatile boolean tablesInHeap = true;
    private StateTables tables = StateTables.inMemory();
    private int reportedLevel;
    private boolean onlyNote;
    private Entry lastEntry = Entry.getDefaultInstance();
    private boolean ranCommand;

    public ExactlyOnce(StateMachine stateMachine) {
        this(stateMachine, FormatLevel.HIGHEST);
    }

    /** @param highestLevel the highest format level that this member can apply */
    public ExactlyOnce(StateMachine stateMachine, int highestLevel) {
        this.stateMachine = stateMachine;
        this.format = new FormatLevel(highestLevel);
    }

    /** See {@link StateMachine#attach}. */
    public void attach(StateTables empty, boolean inHeap) {
        tablesInHeap = inHeap;
        tables = empty;
        stateMachine.attach(empty);
    }

    /** Whether tables take heap space even from format level 2 on. Callable from any thread. */
    public boolean hasTablesInHeap() {
        return tablesInHeap;
    }

    public FormatLevel format() {
        return format;
    }

    /** The time of the last applied entry; 0 if there is none. Callable from any thread. */
    public long logTime() {
        return time.latest();
    }

    /** The idempotency keys; another object after a restore or a format upgrade. Callable from any thread. */
    public KeyStore keys() {
        return keyed;
    }

    /** Whether the last applied entry only carried a record of the referee, such as a mark or a seal. */
    public boolean wasOnlyNote() {
        return onlyNote;
    }

    /** The last applied entry. */
    public Entry lastEntry() {
        return lastEntry;
    }

    /** Whether the state machine has run the command of the last applied entry. It does not run a repeated one. */
    public boolean ranCommand() {
        return ranCommand;
    }

    public StateMachine stateMachine() {
        return stateMachine;
    }

    /**
     * Applies an entry, and leaves the position of its buffer unchanged.
     *
     * @throws UnsupportedEntryException if this version of the library, or of the application, cannot apply the entry
     */
    public Outcome apply(long index, long term, ByteBuffer bytes) {
        Entry entry = parse(index, bytes);
        lastEntry = entry;
        ranCommand = false;
        onlyNote =
                entry.getPriority() && !entry.hasCommand() && !entry.getNote().isEmpty();
        Referee.of(stateMachine).applying(logged(entry, index, term));
        format.apply(index, entry);
        if (format.current() >= FormatLevel.LOWEST) {
            // A snapshot can follow a raise before any command does.
            reportLevel();
        }
        if (keyed instanceof KeyedOutcomes inHeap && FormatFeature.KEYS_ON_DISK.isOn(format.current())) {
            keyed = StoredKeys.takeOver(
                    inHeap, tables, entry.getTablesInHeap() ? KeyPolicy.HEAP_DEFAULT : KeyPolicy.DEFAULT);
        }
        long now = time.advance(entry.getProposer(), entry.getProposedAtMillis());
        sessions.expire(time.agreed());
        keyed.expire(time, entry.hasCommand() && FormatFeature.PACED_KEY_EXPIRY.isOn(format.current()));
        clients.expire(now);
        CommandId id = CommandId.of(entry);
        if (MigratedEntries.isMigrated(entry)) {
            // Migrated entries precede any format upgrade.
            return MigratedEntries.apply(
                    index, now, entry, sessions, (KeyedOutcomes) keyed, () -> run(index, term, now, id, entry));
        }
        return switch (sessions.standing(id, index, now)) {
            case OVER -> sessions.outcome(id);
            case FORGOTTEN -> Outcome.of(Outcome.Kind.FORGOTTEN);
            case NEW -> {
                Outcome outcome = entry.hasCommand()
                        ? applyUnlessKeyIsKnown(index, term, now, id, entry)
                        : applyWithoutCommand(id, entry);
                sessions.keep(id, outcome, entry.getAnsweredBelow());
                yield outcome;
            }
        };
    }

    /** What a referee reads of an entry. An entry of the engine has no bytes, and one that cannot be read says as little. */
    public static Referee.Logged logged(long index, long term, @Nullable ByteBuffer bytes) {
        try {
            return logged(bytes == null ? Entry.getDefaultInstance() : parse(index, bytes), index, term);
        } catch (UnsupportedEntryException unreadable) {
            return logged(Entry.getDefaultInstance(), index, term);
        }
    }

    private static Referee.Logged logged(Entry entry, long index, long term) {
        return new Referee.Logged(
                index, term, entry.hasCommand(), entry.getNote().asReadOnlyByteBuffer());
    }

    /** The command in a log entry, with the proposer's time instead of the log time; null if the entry holds none. */
    public static @Nullable CommittedCommand read(long index, long term, ByteBuffer bytes) {
        Entry entry = parse(index, bytes);
        return entry.hasCommand()
                ? command(index, term, entry.getProposedAtMillis(), CommandId.of(entry), entry)
                : null;
    }

    private static CommittedCommand command(long index, long term, long time, CommandId id, Entry entry) {
        return new CommittedCommand(
                index,
                term,
                time,
                id.toString(),
                entry.getProposer(),
                entry.getCommand().toByteArray());
    }

    /** @throws UnsupportedEntryException if this release cannot read the entry */
    public static Entry parse(long index, ByteBuffer bytes) {
        Entry entry;
        try {
            entry = Entries.parse(UnsafeByteOperations.unsafeWrap(bytes));
        } catch (InvalidProtocolBufferException broken) {
            throw new UnsupportedEntryException("Entry " + index + " cannot be read: " + broken.getMessage(), broken);
        }
        String refusal = FormatVersion.refusal(entry.getFormatVersion());
        if (refusal != null && !MigratedEntries.isMigrated(entry) && !FormatLevel.isNamedBy(entry)) {
            throw new UnsupportedEntryException(
                    "Entry " + index + ", proposed by '" + entry.getProposer() + "', cannot be read: " + refusal + ".");
        }
        return entry;
    }

    private Outcome applyWithoutCommand(CommandId id, Entry entry) {
        if (entry.hasKeyLimits() && keyed instanceof StoredKeys stored) {
            stored.limit(entry.getKeyLimits());
            return Outcome.of(Outcome.Kind.RESULT);
        }
        // The id of a migrated session does not show whether the session has expired.
        return Outcome.of(id.isMigrated() ? Outcome.Kind.FORGOTTEN : Outcome.Kind.RESOLVED);
    }

    private Outcome applyInClientSession(long index, long term, long now, CommandId id, Entry entry) {
        ClientStamp stamp = entry.getClient();
        if (stamp.getSince() >= index) {
            // The session began in another log. If it were forgotten here, it would look new.
            return Outcome.of(Outcome.Kind.SESSION_EXPIRED);
        }
        CommandId call =
                new CommandId(new CommandId.Session(stamp.getSince(), stamp.getSession()), stamp.getSequence());
        return switch (clients.standing(call, index, now)) {
            case OVER -> clients.outcome(call);
            case FORGOTTEN -> Outcome.of(Outcome.Kind.SESSION_EXPIRED);
            case NEW -> {
                Outcome outcome = run(index, term, now, id, entry);
                clients.keep(call, outcome, stamp.getAnsweredBelow());
                yield outcome;
            }
        };
    }

    private Outcome applyUnlessKeyIsKnown(long index, long term, long now, CommandId id, Entry entry) {
        if (entry.getClient().getSequence() != 0) {
            return applyInClientSession(index, term, now, id, entry);
        }
        Outcome before = entry.hasKey() ? keyed.find(entry.getKey()) : null;
        if (before == null && entry.hasKey()) {
            before = MigratedEntries.findKey(entry, keyed, stateMachine);
        }
        if (before != null) {
            return before;
        }
        if (entry.hasKey() && !keyed.admit()) {
            return Outcome.of(Outcome.Kind.KEYS_FULL);
        }
        Outcome outcome = run(index, term, now, id, entry);
        if (entry.hasKey()) {
            keyed.keep(entry.getKey(), outcome, now);
        }
        return outcome;
    }

    private Outcome run(long index, long term, long now, CommandId id, Entry entry) {
        reportLevel();
        ranCommand = true;
        return Outcome.result(stateMachine.apply(command(index, term, now, id, entry)));
    }

    private void reportLevel() {
        if (reportedLevel != format.current()) {
            reportedLevel = format.current();
            stateMachine.useFormatLevel(reportedLevel);
        }
    }

    /** Drops the results that sessions keep for retries. Members need not agree on that; see {@link Sessions}. */
    public void dropResults() {
        sessions.dropResults();
        clients.dropResults();
    }

    /** Fixes the state between two entries: the state machine's own, and what is known of its commands. */
    public StateSnapshot snapshot() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            time.write(out);
            sessions.write(out);
            if (clients.wasUsed()) {
                out.writeInt(CLIENTS_MARKER);
                clients.write(out);
            }
            keyed.write(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        StateSnapshot fixed = stateMachine.snapshot();
        return format.tag(out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(bytes.size());
            bytes.writeTo(data);
            data.flush();
            fixed.writeTo(out);
        });
    }

    /** Replaces all by what {@link #snapshot} wrote, or changes nothing of it. */
    public void restore(StoredSnapshot snapshot) throws IOException {
        format.restore(snapshot, content -> restoreContent(content, snapshot.tables(), snapshot.peerTables()));
        // The state machine may have taken the level of the snapshot.
        reportedLevel = 0;
    }

    private void restoreContent(StoredSnapshot snapshot, @Nullable StateTables ofSnapshot, @Nullable PeerTables ofPeer)
            throws IOException {
        StateTables readTables = ofSnapshot != null ? ofSnapshot : StateTables.inMemory();
        try (DataInputStream in = new DataInputStream(snapshot.open())) {
            int length = in.readInt();
            LogTime readTime = LogTime.read(in);
            Sessions readSessions = Sessions.read(in);
            Sessions readClients = Sessions.ofClients();
            int keys = in.readInt();
            if (keys == CLIENTS_MARKER) {
                readClients = Sessions.read(in, readClients);
                keys = in.readInt();
            }
            // The tables get the rows of a copy only when the state machine restores it.
            KeyStore readKeyed = ofPeer == null ? readKeys(keys, in, readTables) : null;
            stateMachine.restore(new StoredSnapshot() {
                @Override
                public InputStream open() throws IOException {
                    InputStream own = snapshot.open();
                    own.skipNBytes(Integer.BYTES + (long) length);
                    return own;
                }

                @Override
                public @Nullable StateTables tables() {
                    return ofSnapshot;
                }

                @Override
                public @Nullable PeerTables peerTables() {
                    return ofPeer;
                }

                @Override
                public int formatLevel() {
                    return format.current();
                }
            });
            tables = readTables;
            time = readTime;
            sessions = readSessions;
            clients = readClients;
            try {
                keyed = readKeyed != null ? readKeyed : readKeys(keys, in, readTables);
            } catch (IOException halfway) {
                throw new UncheckedIOException(halfway);
            }
        }
    }

    private static KeyStore readKeys(int keys, DataInputStream in, StateTables tables) throws IOException {
        return keys == StoredKeys.MARKER ? StoredKeys.read(in, tables) : KeyedOutcomes.read(in, keys);
    }
}
