package io.raftify.member.apply;

import io.raftify.member.consensus.Consensus;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Has snapshots written, one at a time: when one is due, or an operator wants one. */
public final class Snapshots {

    private static final long PAUSE_MILLIS = 5;

    /** How long a requested snapshot waits for the members to confirm the state. */
    private static final long CONFIRMATION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A snapshot that somebody waits for. */
    private static final class Wanted extends CompletableFuture<Long> {

        private final long index;
        private final boolean forBackup;
        private final long since = System.nanoTime();

        Wanted(long index, boolean forBackup) {
            this.index = index;
            this.forBackup = forBackup;
        }
    }

    private final Consensus consensus;
    private final Applier applier;
    private final DiskRoom room;
    private final Executor worker;
    private final ScheduledExecutorService clock;
    private final Queue<Wanted> wanted = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean underWay = new AtomicBoolean();
    private final AtomicBoolean lookDue = new AtomicBoolean();

    /** @param worker asks the engine, which may have to wait for the disk */
    Snapshots(Consensus consensus, Applier applier, DiskRoom room, Executor worker, ScheduledExecutorService clock) {
        this.consensus = consensus;
        this.applier = applier;
        this.room = room;
        this.worker = worker;
        this.clock = clock;
    }

    /** Of everything that is applied now. */
    public CompletableFuture<Long> now() {
        return request(false);
    }

    private CompletableFuture<Long> request(boolean forBackup) {
        Wanted snapshot = new Wanted(applier.appliedIndex(), forBackup);
        wanted.add(snapshot);
        lookOnWorker();
        return snapshot;
    }

    /**
     * Like {@link #now}, once the event has happened. Unlike {@code thenCompose}, it does not wrap a failure.
     *
     * @param forBackup whether a scheduled backup needs the snapshot
     */
    public CompletableFuture<Long> after(CompletableFuture<?> event, boolean forBackup) {
        CompletableFuture<Long> snapshot = new CompletableFuture<>();
        var unused = event.thenCompose(happened -> request(forBackup).whenComplete((index, failure) -> {
            if (failure == null) {
                snapshot.complete(index);
            } else {
                snapshot.completeExceptionally(failure);
            }
        }));
        return snapshot;
    }

    /** Whether commands wait for the capture of a snapshot that a scheduled backup needs. Does not block. */
    public boolean isCapturingForBackup() {
        return applier.isCapturing() && wanted.stream().anyMatch(each -> each.forBackup);
    }

    /** An entry was applied. On a small disk, a moment later may be too late for the snapshot by which the log gets shorter. */
    public void applied() {
        if (!underWay.get() && applier.isSnapshotDue() && lookDue.compareAndSet(false, true)) {
            lookOnWorker();
        }
    }

    private void lookOnWorker() {
        try {
            worker.execute(this::look);
        } catch (RejectedExecutionException closing) {
            close();
        }
    }

    /** To be called some times a second. May block on the disk. */
    public void look() {
        lookDue.set(false);
        room.awaitsSeal(room.refusal() != null && applier.awaitsSeal());
        if (wanted.isEmpty() && !applier.isSnapshotDue() || !underWay.compareAndSet(false, true)) {
            return;
        }
        try {
            applier.requireStorable();
            requireRoom();
            consensus.snapshot(this::ended);
        } catch (IOException notNow) {
            ended(String.valueOf(notNow.getMessage()));
        }
    }

    /** With a disk so full that not even a directory can be made, the engine would end the member. */
    private void requireRoom() throws IOException {
        try {
            room.checkForSnapshot();
        } catch (IOException full) {
            // Otherwise the apply thread would wait for this checkpoint. Only a due one is tried again, which clears
            // the failure. The schedule is not told, because it would suspend snapshots for a minute.
            if (applier.checkpoints().isCheckpointDue()) {
                applier.checkpoints().snapshotFailed(String.valueOf(full.getMessage()));
            }
            throw full;
        }
    }

    private void ended(@Nullable String failure) {
        long covered = applier.snapshotIndex();
        for (Wanted each : wanted) {
            if (covered >= each.index) {
                each.complete(covered);
            } else if (failure != null
                    && (!applier.isSnapshotPostponed() || System.nanoTime() - each.since > CONFIRMATION_NANOS)) {
                each.completeExceptionally(new IllegalStateException("No snapshot: " + failure));
            }
        }
        wanted.removeIf(CompletableFuture::isDone);
        // Last: until here, what was answered looks as if it was still wanted.
        underWay.set(false);
        if (!wanted.isEmpty()) {
            // The caller of a command has its result before the engine counts the command as applied.
            try {
                clock.schedule(this::lookOnWorker, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closing) {
                close();
            }
        }
    }

    /** Keeps snapshots from starting until {@link #proceed}. Returns false, and does nothing, while one is being written. */
    public boolean trySuspend() {
        return underWay.compareAndSet(false, true);
    }

    public void proceed() {
        underWay.set(false);
        look();
    }

    /** Ends what waits for one. */
    public void close() {
        wanted.forEach(
                each -> each.completeExceptionally(new IllegalStateException("No snapshot: the member is closing")));
    }
}
