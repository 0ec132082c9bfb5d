package io.raftify.member.compaction;

import io.raftify.member.apply.Applier;
import io.raftify.member.apply.DiskRoom;
import io.raftify.member.apply.Snapshots;
import io.raftify.member.calls.CallParts;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.storage.MemberStore;
import io.raftify.storage.table.MemberTables;
import io.raftify.storage.table.TableCompactor;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Compacts this member's data directory. One thread runs the steps, and may block for as long as they take. */
final class CompactionSteps {

    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration ENTRY_RETRY = Duration.ofSeconds(1);

    /** How long the log and older snapshots are kept for a lagging peer, which then needs the newest snapshot. */
    private static final Duration RETENTION_GRACE = Duration.ofSeconds(10);

    private static final long POLL_MILLIS = 5;

    /** What one step of the copy may write. */
    private static final long STEP_BYTES = 2 << 20;

    private static final long EMPTY_FILE_BYTES = 128 << 10;

    /** A store may block writes while it copies its log, so a longer one is truncated again first. */
    private static final long SHORT_LOG_BYTES = 16 << 20;

    private interface Condition {
        boolean holds() throws IOException;
    }

    private final MemberContext context;
    private final Consensus consensus;
    private final Applier applier;
    private final DiskRoom room;
    private final MemberTables tables;
    private final Snapshots snapshots;
    private final CallParts calls;
    private final DirectoryFiles files;
    private volatile String step = "starting";

    CompactionSteps(
            MemberContext context,
            Consensus consensus,
            Applier applier,
            DiskRoom room,
            Snapshots snapshots,
            CallParts calls,
            DirectoryFiles files) {
        this.context = context;
        this.consensus = consensus;
        this.applier = applier;
        this.room = room;
        this.tables = applier.checkpoints().tables();
        this.snapshots = snapshots;
        this.calls = calls;
        this.files = files;
    }

    /** What the member is doing or waiting for, as a phrase. Any thread. */
    String step() {
        return step;
    }

    /** Erases whatever was removed up to an index. */
    void erase(long index) throws IOException {
        step = "catching up with the leader";
        if (join(calls.reads().readIndex(QUORUM_TIMEOUT), STEP_TIMEOUT) < index) {
            throw new IOException("entry " + index + " is not committed. Repeat the request without an index");
        }
        // An entry can be applied before this member has stored it.
        require(QUORUM_TIMEOUT, () -> consensus.storedIndex() >= index);
        TableCompactor compactor = tables.compactor();
        MemberStore.Purge log = context.store().beginPurge();
        applier.dropResults();
        files.deleteStateCopy();
        long first = snapshot();

        // The delta of that snapshot still names the removed keys. The next one begins after it.
        step = "merging changed rows";
        BooleanSupplier merged = compactor.mergeOfCommitted();
        require(STEP_TIMEOUT, () -> {
            String blocked = tables.mergeBlocked();
            if (blocked != null) {
                throw new IOException(blocked);
            }
            return merged.getAsBoolean();
        });
        MemberStore.Purge oldTables = compactor.beginPurge();
        // Below half of the reserve, a member takes no entries, and could not write the snapshot that frees the old
        // file.
        copy(compactor, Math.min(context.settings().minFreeSpace() / 2, room.keptFromCompaction()));
        long second = snapshot();

        step = "waiting for a transfer, backup or query that reads the old files";
        require(STEP_TIMEOUT, () -> !compactor.holdsOldFile());
        await(RETENTION_GRACE, () -> files.snapshotsBefore(second).isEmpty());
        files.deleteSnapshotsBefore(second);
        oldTables.finish();

        if (context.store().status().sizeBytes() > SHORT_LOG_BYTES) {
            snapshot();
        }
        truncateLogThrough(first);
        step = "erasing truncated log entries";
        log.finish();
        files.requireNoRepairFiles();
    }

    /** Shrinks the table file without causing a shortage, or completes an earlier attempt that lacks only its snapshot. */
    void shrink() throws IOException {
        TableCompactor compactor = tables.compactor();
        if (!compactor.needsSnapshot()) {
            copy(compactor, room.keptFromCompaction());
        }
        if (compactor.needsSnapshot()) {
            snapshot();
        }
    }

    private void copy(TableCompactor compactor, long keptFree) throws IOException {
        step = "copying the table file";
        if (tables.space().fileBytes() == 0) {
            return;
        }
        // While the merge runs, the size may include dropped tables.
        boolean sizeKnown = compactor.isIdle();
        long live = sizeKnown ? tables.storedBytes() : 0;
        // A few rows take less than a step, and their copy is what returns the space of a cleared map.
        long margin = sizeKnown ? Math.min(STEP_BYTES, 2 * live + EMPTY_FILE_BYTES) : STEP_BYTES;
        long floor = keptFree + files.snapshotBytes() + margin;
        requireFree(floor + live);
        compactor.compact(() -> {
            requireRunning();
            requireFree(floor);
        });
    }

    private void requireFree(long bytes) throws IOException {
        long free = files.freeBytes();
        if (free < bytes) {
            throw new IOException("a copy of the live rows does not fit: " + (free >> 20) + " MiB are free for "
                    + files.path() + ", and at least " + ((bytes >> 20) + 1)
                    + " MiB are needed. Remove more entries, or free or add space");
        }
    }

    /** Writes a snapshot that includes an entry after all present ones. The engine writes no second snapshot at the same index. */
    private long snapshot() throws IOException {
        step = "waiting for a new log entry, which needs a quorum with free disk space";
        long present = Math.max(consensus.state().lastIndex(), applier.appliedIndex());
        require(QUORUM_TIMEOUT, () -> {
            calls.commands().appendNothing();
            return await(ENTRY_RETRY, () -> applier.appliedIndex() > present);
        });
        step = "writing a snapshot";
        return join(snapshots.now(), STEP_TIMEOUT);
    }

    private void truncateLogThrough(long index) throws IOException {
        step = "waiting for lagging members before truncating the log";
        Condition truncated = () -> consensus.state().firstIndex() > index;
        if (!await(RETENTION_GRACE, truncated)) {
            step = "truncating the log";
            require(QUORUM_TIMEOUT, () -> {
                consensus.retainLog(Long.MAX_VALUE);
                return truncated.holds();
            });
        }
    }

    private <T> T join(CompletableFuture<T> result, Duration timeout) throws IOException {
        require(timeout, result::isDone);
        try {
            return result.join();
        } catch (CompletionException failed) {
            Throwable cause = failed.getCause();
            throw new IOException(cause == null ? failed.getMessage() : cause.getMessage(), failed);
        }
    }

    private void require(Duration timeout, Condition condition) throws IOException {
        if (!await(timeout, condition)) {
            throw new IOException("it gave up after " + timeout.toSeconds() + " s of " + step);
        }
    }

    private boolean await(Duration timeout, Condition condition) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.holds()) {
            requireRunning();
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the member is closing");
            }
        }
        return true;
    }

    private void requireRunning() throws IOException {
        String refusal = context.failStop().refusal();
        if (refusal != null) {
            throw new IOException(refusal);
        }
    }
}
