package io.raftify.replication.stored;

import io.raftify.internal.FormatFeature;
import io.raftify.node.ReadUnavailableException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks what the running command does to the stored maps, and keeps all other code from changing them. */
final class CommandChanges {

    /** Also applies where the {@link WriteBudget} only warns. */
    static final int MAX_WRITES = 1_000_000;

    private final StateAccess access;
    private final MapSnapshots snapshots;
    private final List<MapTable> cleared = new ArrayList<>();

    /** Null unless the command can be rolled back. */
    private @Nullable Deque<Runnable> undo;

    private long commands;
    private int writes;
    private volatile @Nullable String failure;

    private volatile int formatLevel = FormatFeature.highestLevel();

    CommandChanges(StateAccess access, MapSnapshots snapshots) {
        this.access = access;
        this.snapshots = snapshots;
    }

    /** The snapshot that the current thread reads; null if it reads the live maps. */
    @Nullable MapSnapshot snapshot() {
        return access.isExclusive() ? null : snapshots.current();
    }

    void begin(boolean atomic) {
        commands++;
        writes = 0;
        // Most commands write to no stored map.
        undo = atomic ? new ArrayDeque<>(0) : null;
    }

    /** Identifies the command that the current thread runs; 0 if it runs none. */
    long command() {
        return access.isExclusive() ? commands : 0;
    }

    void checkRead(String field) {
        if (!access.isExclusive() && !access.isShared() && snapshot() == null) {
            throw new IllegalStateException(
                    "The StoredMap '" + field
                            + "' was read outside a command or query. Mark the method @ReplicatedQuery, and return a copy instead of a view, iterator or stream.");
        }
    }

    void checkWrite(String field) {
        if (!access.isExclusive()) {
            throw new IllegalStateException(
                    "The StoredMap '" + field
                            + "' cannot be changed outside a command: the change would not be replicated. Mark the method @ReplicatedCommand and call it through the bean.");
        }
        WriteBudget budget = WriteBudget.current();
        if (writes == MAX_WRITES) {
            if (budget != null) {
                budget.countWriteBeyond(field, MAX_WRITES);
            }
            throw new IllegalStateException(
                    "The write to '" + field + "' was rejected: a command may write to stored maps " + MAX_WRITES
                            + " times. Split the work into commands for ranges of keys.");
        }
        writes++;
        if (budget != null) {
            budget.countWrite(field);
        }
    }

    /** Called before a value is serialized for a put. */
    void countValue(String field, Object value) {
        WriteBudget budget = WriteBudget.current();
        if (budget != null) {
            budget.countValue(field, value);
        }
    }

    /** Called once before each put or removal of an entry, whether or not it changes the row. */
    void countWrite(String field, byte[] position, @Nullable Object previous) {
        WriteBudget budget = WriteBudget.current();
        if (budget != null) {
            budget.countReplaced(field, position.length, previous);
        }
    }

    void onRollback(Runnable action) {
        if (undo != null) {
            undo.push(action);
        }
    }

    /** The number of changes that a rollback would undo. */
    int count() {
        return undo != null ? undo.size() : 0;
    }

    void dropUnlessRolledBack(MapTable table) {
        cleared.add(table);
    }

    /** Records a failure of this member's storage. Catching the returned exception does not hide it. */
    RuntimeException failed(String field, Throwable cause) {
        MapSnapshot snapshot = snapshot();
        if (snapshot != null) {
            return snapshot.failed(cause);
        }
        // Set first, because building the message may overflow the stack again.
        failure = "a StoredMap is unusable on this member";
        String reason = "the StoredMap '" + field + "' is unusable on this member: "
                + (cause instanceof UncheckedIOException ? cause.getMessage() : cause);
        failure = reason;
        access.condemn(reason);
        return new ReadUnavailableException("The replicated state must not be read: " + reason);
    }

    /** Undoes the changes, if the command is atomic. */
    void rollBack() {
        requireNoFailure();
        if (undo != null) {
            undo.forEach(Runnable::run);
            undo = null;
            cleared.clear();
        }
    }

    /** Ends the command, and throws if its outcome may depend on a storage failure. */
    void end() {
        requireNoFailure();
        cleared.forEach(MapTable::drop);
        cleared.clear();
        undo = null;
    }

    private void requireNoFailure() {
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }

    /** The state was replaced by a snapshot. */
    void reset() {
        cleared.clear();
        undo = null;
        failure = null;
    }

    /** Whether the format level lets a row name the constants in it. */
    boolean keepsExactObjects() {
        return FormatFeature.EXACT_OBJECTS.isOn(formatLevel);
    }

    void useFormatLevel(int level) {
        formatLevel = level;
    }
}
