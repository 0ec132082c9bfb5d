package io.raftify.member.apply;

import io.raftify.member.common.FailStop;
import io.raftify.member.common.RepairBlockedException;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.Replica;
import io.raftify.member.dedup.ExactlyOnce;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Standby;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.storage.table.Checkpoint;
import io.raftify.storage.table.MemberTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the log to this member's state machine, and writes and restores its snapshots. */
public final class Applier {

    private static final Logger log = LoggerFactory.getLogger(Applier.class);

    private static final Duration LONG_QUERY = Duration.ofMillis(25);

    private final String self;
    private final ExactlyOnce state;
    private final AppliedIndex applied;
    private final FailStop failStop;
    private final Parking parking;
    private final Checkpoints checkpoints;
    private final MemberTables tables;
    private final SnapshotSchedule schedule;
    private final AtomicLong snapshotFailures = new AtomicLong();
    private volatile long snapshotIndex;
    private volatile @Nullable String snapshotFailure;
    private volatile @Nullable String restoreFailure;

    /** The last entry that the engine counts as applied. Guarded by this, like its term. */
    private volatile long givenIndex;

    private long givenTerm;

    /** The size of the entries that were passed over since the last copy. Guarded by this. */
    private long passedBytes;

    private volatile boolean unsavedCopy;

    /** Whether the newest snapshot holds a state that was not verified when it was taken. */
    private volatile boolean snapshotInDoubt;

    /** Held while the state is replaced, and taken before this object's monitor. The engine passes over entries meanwhile. */
    private final Object replacing = new Object();

    Applier(
            RaftNodeSettings settings,
            SnapshotDirectory snapshots,
            StateMachine stateMachine,
            AppliedIndex applied,
            FailStop failStop,
            Parking parking,
            DiskRoom room,
            SnapshotSchedule schedule) {
        this.self = settings.nodeId();
        this.state = new ExactlyOnce(stateMachine);
        this.applied = applied;
        this.failStop = failStop;
        this.parking = parking;

        this.schedule = schedule;
        this.checkpoints = new Checkpoints(
                settings, snapshots, state.format(), () -> parking.parked() == null && canSnapshot(), failStop, room);
        this.tables = checkpoints.tables();
    }

    /** Call before the engine starts. */
    public void attachTables() {
        state.attach(tables.current(), !tables.isOnDisk());
        tables.recordChangesAfter(0);
    }

    public Checkpoints checkpoints() {
        return checkpoints;
    }

    /** For {@link ExactlyOnce#logTime} and {@link ExactlyOnce#keys}; the rest belongs to the apply thread. */
    public ExactlyOnce state() {
        return state;
    }

    /** The last command that was applied, or the end of a restored snapshot after it. */
    public long appliedIndex() {
        return schedule.position().index();
    }

    /** The last entry that the newest snapshot covers. */
    public long snapshotIndex() {
        return snapshotIndex;
    }

    /** How many snapshots could not be written since the start. */
    public long snapshotFailures() {
        return snapshotFailures.get();
    }

    /** Why the last one could not be written; null if it could. */
    public @Nullable String snapshotFailure() {
        return snapshotFailure;
    }

    /** Why the last snapshot could not be restored; null if it could. */
    public @Nullable String restoreFailure() {
        return restoreFailure;
    }

    /** See {@link Replica#apply}. */
    public synchronized Outcome apply(long index, long term, ByteBuffer entry) {
        givenIndex = index;
        givenTerm = term;
        String parked = parking.refusal();
        if (parked != null) {
            passedBytes += entry.remaining();
            // To the engine it counts as applied, or its queue of committed entries would fill, and hold up appends.
            return Outcome.of(Outcome.Kind.UNKNOWN, parked);
        }
        return applyNow(index, term, entry);
    }

    /**
     * Accepts a diverged state, and applies the entries that were skipped since the member parked. The engine waits meanwhile.
     *
     * @param entries reads the stored log
     * @throws RepairBlockedException if nothing has changed
     */
    public synchronized void acceptState(LongFunction<Consensus.@Nullable Entry> entries)
            throws RepairBlockedException {
        Parking.Parked parked = parking.parked();
        if (parked != null) {
            if (snapshotIndex > parked.appliedIndex()) {
                throw new RepairBlockedException(self + " could not load its snapshot: " + parked.reason());
            }
            Consensus.Entry last = entries.apply(givenIndex);
            if (last == null || last.term() != givenTerm) {
                throw new RepairBlockedException(self + " has not stored entry " + givenIndex + " yet. Try again");
            }
        }
        state.stateMachine().acceptState();
        if (divergence() != null) {
            throw new RepairBlockedException("the state machine does not implement acceptState()");
        }
        forgetChanges();
        resume(entries);
    }

    /** Applies the entries that were passed over, until the state machine rejects one. The engine waits meanwhile. */
    public synchronized void resume(LongFunction<Consensus.@Nullable Entry> entries) {
        Parking.Parked parked = parking.parked();
        if (parked == null || snapshotIndex > parked.appliedIndex()) {
            return;
        }
        for (long index = parked.appliedIndex() + 1; index <= givenIndex; index++) {
            // No entry stands for one without a command, unless reading it has stopped the member.
            Consensus.Entry entry = entries.apply(index);
            if (failStop.refusal() != null
                    || (entry != null
                            && applyNow(index, entry.term(), entry.bytes()).kind() == Outcome.Kind.UNKNOWN)) {
                return;
            }
            Thread.interrupted(); // Of the command.
        }
        parking.lift();
    }

    /** The last committed entry that was applied or passed over. */
    public long seenIndex() {
        return Math.max(givenIndex, applied.known());
    }

    /** See {@link Standby.Host#forgetChanges}. */
    public void forgetChanges() {
        tables.recordChangesAfter(seenIndex() + 1);
    }

    /** See {@link Standby.Host#hasUnsavedCopy}. */
    public boolean hasUnsavedCopy() {
        return unsavedCopy;
    }

    /** Whether the newest snapshot may have other effects of commands than the build that decided them gave. */
    public boolean isSnapshotInDoubt() {
        Standby standby = state.stateMachine().standby();
        return snapshotInDoubt
                && standby.status().waitingFor() != null
                && (standby.faithfulThrough() < snapshotIndex || unsavedCopy);
    }

    /** Passes over all further entries. */
    public synchronized Parking.Parked stop(String reason) {
        if (parking.parked() == null) {
            parking.park(applied.known(), reason);
        }
        return Objects.requireNonNull(parking.parked());
    }

    /** Passes the last applied index to the reader, between two entries, if peers may copy the state. */
    public <T> T ifFaithful(LongFunction<T> reader) throws IOException {
        // Also before the locks, so that two members which ask each other do not wait.
        requireFaithful();
        synchronized (replacing) {
            synchronized (this) {
                requireFaithful();
                return reader.apply(applied.known());
            }
        }
    }

    private void requireFaithful() throws IOException {
        if (!state.stateMachine().standby().isFaithful()
                || !canSnapshot()
                || failStop.awaitsSnapshot()
                || failStop.refusal() != null) {
            throw new IOException("its state is not verified");
        }
    }

    /**
     * Replaces the state by a peer's. The engine must have passed that index, and must not write a snapshot meanwhile.
     *
     * @param stopped what {@link #stop} has returned
     */
    public void adopt(Parking.Parked stopped, long index, Supplier<StoredSnapshot> copy) throws IOException {
        synchronized (replacing) {
            if (!stopped.equals(parking.parked()) || index < Math.max(applied.known(), snapshotIndex)) {
                throw new IOException("this member has received a snapshot meanwhile");
            }
            Set<String> before = tables.current().names();
            applied.giving(index);
            tables.applying(index);
            boolean unsaved = unsavedCopy;
            unsavedCopy = true;
            try {
                state.restore(copy.get());
            } catch (IOException | UnsupportedEntryException unchanged) {
                unsavedCopy = unsaved;
                tables.current().names().stream()
                        .filter(name -> !before.contains(name))
                        .forEach(tables.current()::drop);
                throw unchanged;
            } catch (RuntimeException | Error halfway) {
                String reason = "A copy of a peer's state could not be put in place: " + describe(halfway)
                        + ". Restart this member.";
                log.error("Member {} stops taking part. {}", self, reason, halfway);
                failStop.fail(reason);
                throw new IOException(reason, halfway);
            }
            synchronized (this) {
                parking.park(index, stopped.reason());
                schedule.applied(index, passedBytes);
                passedBytes = 0;
                applied.reached(index);
            }
        }
    }

    private Outcome applyNow(long index, long term, ByteBuffer entry) {
        if (failStop.awaitsSnapshot()) {
            String reason =
                    "The leader sent log entries instead of a snapshot. Restart this member to complete its repair.";
            failStop.fail(reason);
            throw new Replica.MemberFailedException(reason);
        }
        int size = entry.remaining();
        applied.giving(index);
        tables.applying(index);
        Outcome outcome;
        try {
            outcome = state.apply(index, term, entry);
            tables.requireUsable(); // The command may have caught the failure of a table.
        } catch (UnsupportedEntryException unknown) {
            return Outcome.of(Outcome.Kind.UNKNOWN, park(index - 1, unknown));
        } catch (Throwable cannotApply) {
            // Also errors: an entry half applied must not be followed by the next one, and never skipped.
            String event = "Entry " + index + " (term " + term + ") could not be applied: ";
            String reason = event + describe(cannotApply);
            failStop.fail(reason, event + cannotApply.getClass().getName() + ". Its log has the details");
            // Last, since it asks what was thrown for its message.
            log.error(
                    "Member {} stops applying and stops taking part. {} It is not skipped; restart the member once "
                            + "the cause is mended.",
                    self,
                    reason,
                    cannotApply);
            throw new Replica.MemberFailedException(reason);
        }
        schedule.applied(index, size);
        applied.reached(index);
        return outcome;
    }

    /** What is thrown may be the application's own, and throw as it is looked at. */
    private static String describe(Throwable thrown) {
        try {
            return thrown.toString();
        } catch (Throwable speechless) {
            return thrown.getClass().getName();
        }
    }

    private String park(long lastApplied, UnsupportedEntryException unknown) {
        String message = String.valueOf(unknown.getMessage());
        String reason = message.endsWith(".") ? message.substring(0, message.length() - 1) : message;
        log.debug("Member {} parks after index {}", self, lastApplied, unknown);
        parking.park(lastApplied, reason);
        return reason;
    }

    /** See {@link ExactlyOnce#dropResults}. Waits for the entry in progress. */
    public synchronized void dropResults() {
        state.dropResults();
    }

    /** Why the state is known to be wrong; null if it is not. */
    public @Nullable String divergence() {
        StateAgreement agreement = state.stateMachine().agreement();
        return switch (agreement.kind()) {
            case DIVERGED, NEEDS_OPERATOR -> agreement.detail();
            case NO_DIFFERENCE, UNDECIDED -> null;
        };
    }

    /** See {@link Replica#isInLongQuery}. */
    public boolean isInLongQuery() {
        return state.stateMachine().isBlockedByQuery(LONG_QUERY);
    }

    boolean isSnapshotDue() {
        boolean due = (schedule.isDue() && !checkpoints.postponesSnapshots())
                || (checkpoints.wantsSnapshot() && appliedIndex() > snapshotIndex);
        return due && canSnapshot();
    }

    private boolean canSnapshot() {
        return (parking.parked() == null || isFaithfulStandby())
                && divergence() == null
                && state.stateMachine().canSnapshot();
    }

    private boolean isFaithfulStandby() {
        return parking.standsBy() && state.stateMachine().standby().isFaithful();
    }

    /** See {@link Replica#stoppedAt}. */
    public long stoppedAt() {
        Parking.Parked parked = parking.parked();
        return parked == null ? Replica.NOT_STOPPED : parked.appliedIndex();
    }

    /** See {@link Replica#snapshotWriter}. */
    public synchronized Replica.SnapshotWriter snapshot() throws IOException {
        String parked = parking.refusal();
        long stoppedAt = stoppedAt();
        if (parked != null && !isFaithfulStandby()) {
            // The engine would note it down as one that covers what was passed over, and cut the log behind it.
            throw new IOException(parked);
        }
        if (failStop.awaitsSnapshot()) {
            throw new IOException("this member is being repaired");
        }
        if (divergence() != null) {
            // The snapshot that replaces this state must be the newer one.
            throw new IOException("this member's state has diverged");
        }
        SnapshotSchedule.Position upTo = schedule.position();
        boolean inDoubt = !state.stateMachine().standby().isFaithful();
        StateSnapshot fixed;
        Checkpoint checkpoint;
        try {
            fixed = state.snapshot();
            checkpoint = tables.freeze();
        } catch (RuntimeException | Error noSnapshot) {
            throw snapshotFailed(upTo.index(), noSnapshot);
        }
        return new Replica.SnapshotWriter() {
            @Override
            public boolean hasTables() {
                return checkpoint != null;
            }

            @Override
            public long stoppedAt() {
                return stoppedAt;
            }

            @Override
            public void write(Path file) throws IOException {
                write(file, () -> {});
            }

            @Override
            public void write(Path file, Replica.SnapshotCommit commit) throws IOException {
                if (inDoubt) {
                    snapshotInDoubt = true;
                }
                Applier.this.write(file, fixed, checkpoint, upTo, commit);
                snapshotInDoubt = inDoubt;
            }
        };
    }

    private void write(
            Path file,
            StateSnapshot fixed,
            @Nullable Checkpoint checkpoint,
            SnapshotSchedule.Position upTo,
            Replica.SnapshotCommit commit)
            throws IOException {
        long start = System.nanoTime();
        try {
            SnapshotFile.write(file, fixed, checkpoints::check);
            long size = Files.size(file) + (checkpoint == null ? 0 : checkpoint.write(file));
            commit.run();
            if (checkpoint != null) {
                tables.committed(checkpoint);
            }
            schedule.written(upTo, size);
            checkpoints.snapshotStored(size);
        } catch (IOException | RuntimeException | Error notWritten) {
            throw snapshotFailed(upTo.index(), notWritten);
        }
        unsavedCopy = false;
        snapshotIndex = upTo.index();
        snapshotFailure = null;
        log.debug(
                "Member {} wrote a snapshot up to index {} in {} ms",
                self,
                upTo.index(),
                (System.nanoTime() - start) / 1_000_000);
    }

    /** The log is only longer than it need be. */
    private IOException snapshotFailed(long index, Throwable why) {
        String reason = describe(why);
        log.warn(
                "Member {} could not write a snapshot up to index {}; the log is kept and another try is made later: {}",
                self,
                index,
                reason,
                why);
        snapshotFailure = reason;
        checkpoints.snapshotFailed(reason);
        snapshotFailures.incrementAndGet();
        schedule.failed();
        return new IOException("The snapshot could not be written: " + reason);
    }

    /** See {@link Replica#restore}. */
    public void restore(long index, Path file) throws IOException {
        synchronized (replacing) {
            restoreNow(index, file);
        }
    }

    private synchronized void restoreNow(long index, Path file) throws IOException {
        try {
            applied.giving(index);
            StoredSnapshot content = SnapshotFile.read(file);
            tables.restore(file, restored -> state.restore(Checkpoints.withTables(content, restored)));
            checkpoints.snapshotStored(Files.size(file));
            tables.recordChangesAfter(index);
            snapshotInDoubt = !state.stateMachine().standby().isFaithful();
            unsavedCopy = false;
            failStop.awaitsSnapshot(false);
            snapshotIndex = index;
            schedule.restored(index, Files.size(file));
            applied.reached(index);
            parking.lift();
        } catch (UnsupportedEntryException unknown) {
            // It is whole and on disk, only for another build: that one will restore it.
            snapshotIndex = index;
            park(applied.known(), unknown);
        } catch (IOException | RuntimeException | Error notRestored) {
            String reason = "The state could not be restored from snapshot " + file + ": " + notRestored.getMessage();
            log.error("Member {} stops taking part. {}", self, reason, notRestored);
            restoreFailure = reason;
            failStop.fail(reason);
            throw new IOException(reason, notRestored);
        }
    }
}
