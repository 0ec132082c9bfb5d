package io.raftify.storage.table;

import java.io.IOException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Merges committed checkpoints in the background. Each includes the unmerged ones before it, so only the newest waits. */
final class Merger {

    private static final Logger log = LoggerFactory.getLogger(Merger.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ThreadFactory threads;
    private final RoomCheck room;
    private final RoomCheck roomToGrow;
    private final BooleanSupplier urgent;
    private final AtomicReference<@Nullable Checkpoint> unmerged = new AtomicReference<>();
    private @Nullable Thread thread;
    private volatile @Nullable String blocked;

    /** @param urgent whether commands wait for the merge */
    Merger(ThreadFactory threads, RoomCheck room, RoomCheck roomToGrow, BooleanSupplier urgent) {
        this.threads = threads;
        this.room = room;
        this.roomToGrow = roomToGrow;
        this.urgent = urgent;
    }

    synchronized void submit(Checkpoint committed) {
        unmerged.set(committed);
        if (thread == null) {
            Thread started = threads.newThread(this::run);
            started.start();
            thread = started;
        } else if (blocked != null) {
            wake(); // This checkpoint may delete enough rows.
        }
    }

    /** The newest committed checkpoint, until it is merged. */
    @Nullable Checkpoint unmerged() {
        return unmerged.get();
    }

    /** Why merging waits for disk space; null if it does not. */
    @Nullable String blocked() {
        return blocked;
    }

    /** Whether it neither merges nor collects garbage. */
    synchronized boolean isIdle() {
        return thread == null;
    }

    /** Ends a wait for disk space, so that the thread notices that its tables are closed. */
    synchronized void wake() {
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    private synchronized @Nullable Checkpoint take() {
        Checkpoint next = unmerged.get();
        if (next == null) {
            thread = null;
            blocked = null;
        }
        return next;
    }

    private void run() {
        for (Checkpoint next = take(); next != null; next = take()) {
            try {
                merge(next);
            } catch (BlockFile.NoSpaceException full) {
                if (blocked == null) {
                    log.warn(
                            "A checkpoint cannot be merged into {}, and is retried. Nothing is lost. {}",
                            next.set().directory().path(),
                            full.getMessage());
                }
                blocked = String.valueOf(full.getMessage());
                LockSupport.parkNanos(RETRY_NANOS);
            } catch (IOException | RuntimeException | Error failed) {
                next.set().stop(failed instanceof IOException io ? io : new IOException(failed));
                unmerged.compareAndSet(next, null);
            }
        }
    }

    private static RoomCheck step(Checkpoint checkpoint, RoomCheck room) {
        return () -> {
            checkpoint.set().requireOpen();
            try {
                room.check();
            } catch (IOException full) {
                throw new BlockFile.NoSpaceException(String.valueOf(full.getMessage()), full);
            }
        };
    }

    private void merge(Checkpoint checkpoint) throws IOException {
        RoomCheck step = step(checkpoint, room);
        if (blocked != null) {
            checkpoint.collectGarbage(step, () -> true); // Its pages may be all the space that there is.
        }
        long start = System.nanoTime();
        checkpoint.merge(step, step(checkpoint, roomToGrow), urgent);
        log.debug(
                "Merged a checkpoint into {} in {} ms",
                checkpoint.set().directory().path(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        blocked = null;
        unmerged.compareAndSet(checkpoint, null);
        checkpoint.collectGarbage(step, () -> unmerged.get() != null);
    }
}
