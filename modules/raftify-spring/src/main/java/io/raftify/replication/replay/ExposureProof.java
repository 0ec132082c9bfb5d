package io.raftify.replication.replay;

import io.raftify.internal.DaemonThreads;
import io.raftify.replication.deploy.ExposureLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proves how far this member has let its state out. A command is in the {@link ReplayRecord} before anything of it leaves the member.
 * If it cannot be recorded, the limit in the {@link ExposureFile} is raised instead.
 *
 * <p>Neither write is synced, because the operating system keeps it when the process is killed. The proof therefore counts only until
 * the machine boots again, unless the member has stopped gracefully. It also ends if the record shows that the volume has lost writes.
 * Thread-safe.
 */
final class ExposureProof implements ExposureLimit {

    private static final Logger log = LoggerFactory.getLogger(ExposureProof.class);

    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** A query can see a command a moment before its outcome is known. */
    private static final long OUTCOME_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(20);

    /** The leader may go on sending entries to a member for a moment after its removal. */
    private static final long REMOVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final @Nullable Path directory;
    private final @Nullable ExposureFile file;
    private final String boot;
    private final LongSupplier writeRecord;

    /** A disk that hangs blocks only the caller that holds this lock. The others give up at their deadlines. */
    private final Lock writing = new ReentrantLock();

    /** Writes for the callers that have a deadline. Its queue has one task for each caller that still waits. */
    private final ExecutorService writer = DaemonThreads.executor("raftify-exposure", 1);

    /** The commands up to this one may leave the member without a further write. */
    private final AtomicLong covered = new AtomicLong();

    /** The last command that has been added to the record, or that never will be. */
    private volatile long settled;

    // Guarded by this.

    private long limit = UNLIMITED;
    private long promised;
    private Set<String> peers = Set.of();
    private @Nullable Long removalSeenAt;
    private long retryAt = System.nanoTime();
    /** A member without peers has nobody to prove anything to, so it creates no file until that changes. */
    private boolean needsFile;

    private boolean opened;
    private boolean closed;

    /** Whether a repair has stopped the member, and may be moving its files. */
    private boolean betweenRuns;

    /**
     * @param directory null if the member stores nothing
     * @param boot see {@link #currentBoot}
     * @param writeRecord hands the buffered outcomes to the operating system, and returns the last command that it has been given
     */
    ExposureProof(@Nullable Path directory, String boot, LongSupplier writeRecord) {
        this.directory = directory;
        this.file = directory == null ? null : new ExposureFile(directory);
        this.boot = boot;
        this.writeRecord = writeRecord;
    }

    /** Identifies this run of the operating system; empty on a system that does not tell. */
    static String currentBoot() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException notLinux) {
            return "";
        }
    }

    @Override
    public synchronized long open(boolean emptyLog, boolean alone) {
        if (file == null || directory == null) {
            covered.set(UNLIMITED);
            return UNLIMITED;
        }
        file.close();
        ExposureFile.Content found = file.read();
        // Only a repair starts the member twice, and it moves the file aside.
        boolean forgotten = emptyLog || opened || file.exists();
        opened = true;
        betweenRuns = false;
        needsFile = !alone || file.exists();
        promised = found != null ? found.promised() : forgotten ? UNLIMITED : 0;
        peers = found != null ? found.peers() : Set.of();
        ReplayRecord.Extent recorded = ReplayRecord.extentOf(directory);
        limit = found == null || emptyLog ? UNLIMITED : limitOf(found, recorded);
        covered.set(limit == UNLIMITED ? 0 : limit);
        settled = 0;
        // A loss of unsynced writes must not bring back a file that says that the member has stopped, or whose proof
        // has ended.
        if (!write(found != null && (found.closed() || recorded.torn()))) {
            // The file may still be in the way, so the next command that is not recorded tries again.
            limit = file.revoke() ? UNLIMITED : limit;
        }
        return promised;
    }

    private long limitOf(ExposureFile.Content found, ReplayRecord.Extent recorded) {
        if (recorded.ofEarlierRelease() > found.limit()) {
            return UNLIMITED;
        }
        if (found.closed()) {
            return found.limit();
        }
        boolean sameBoot = !boot.isEmpty() && boot.equals(found.boot());
        return sameBoot && !recorded.torn() ? Math.max(found.limit(), recorded.last()) : UNLIMITED;
    }

    /** The outcome of that command is in the buffer of the record, or will not be recorded. */
    void settled(long command) {
        settled = command;
    }

    @Override
    public void replaced(long command) {
        settled = command;
    }

    @Override
    public boolean admit(long command, Duration timeout) {
        if (command <= covered.get()) {
            return true;
        }
        long deadline = System.nanoTime() + OUTCOME_NANOS;
        while (settled < command && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        if (!awaitTurn(timeout)) {
            return false;
        }
        try {
            return command <= covered.get() || cover(command, writeRecord.getAsLong());
        } finally {
            writing.unlock();
        }
    }

    @Override
    public boolean admitWithin(long command, Duration timeout) {
        if (command <= covered.get()) {
            return true;
        }
        Future<Boolean> admitted = writer.submit(() -> admit(command, timeout));
        try {
            return !writer.isShutdown() && admitted.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | CancellationException lateOrClosed) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException failure) {
            throw new IllegalStateException("Entry " + command + " could not be added to the replay record", failure);
        } finally {
            admitted.cancel(false);
        }
    }

    private boolean awaitTurn(Duration timeout) {
        try {
            // The first attempt ignores an interrupt that was pending before the call.
            return writing.tryLock() || writing.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized boolean cover(long command, long written) {
        if (closed || betweenRuns || (written < command && !raise(command))) {
            return false;
        }
        covered.accumulateAndGet(Math.max(command, written), Math::max);
        return true;
    }

    /** The record, which ends with that command, is about to be deleted. */
    synchronized void recordEnds(long command) {
        if (!betweenRuns) {
            raise(command);
        }
    }

    /** Closes the file until the next run, because Windows cannot move a directory with an open file. Nothing leaves the member meanwhile. */
    synchronized void endRun() {
        recordEnds(covered.get());
        betweenRuns = true;
        if (file != null) {
            file.close();
        }
    }

    private boolean raise(long command) {
        if (command <= limit || file == null) {
            return true;
        }
        long before = limit;
        limit = command;
        if (write(false)) {
            return true;
        }
        boolean revoked = file.revoke();
        limit = revoked ? UNLIMITED : before;
        return revoked;
    }

    @Override
    public synchronized long ofEarlierRuns(Collection<String> currentPeers) {
        return currentPeers.containsAll(peers) ? limit : UNLIMITED;
    }

    @Override
    public synchronized void maintain(Collection<String> currentPeers, long lastCommand) {
        long now = System.nanoTime();
        if (file == null || closed || betweenRuns || now - retryAt < 0) {
            return;
        }
        if (currentPeers.containsAll(peers)) {
            removalSeenAt = null;
        } else if (removalSeenAt == null) {
            removalSeenAt = now;
        }
        boolean removalEnded = removalSeenAt != null && now - removalSeenAt > REMOVAL_NANOS;
        if (limit != UNLIMITED && !removalEnded && peers.containsAll(currentPeers)) {
            return;
        }
        Set<String> known = new TreeSet<>(currentPeers);
        if (!removalEnded) {
            known.addAll(peers);
        }
        peers = known;
        needsFile |= !peers.isEmpty();
        long before = limit;
        if (limit == UNLIMITED || removalEnded) {
            limit = Math.max(lastCommand, covered.get());
        }
        if (!write(false)) {
            limit = file.revoke() ? UNLIMITED : before;
        }
    }

    @Override
    public synchronized boolean promise(long command) {
        if (file == null) {
            // A member that stores nothing begins every run as one that may have forgotten a promise.
            return true;
        }
        promised = command;
        // The end of a promise may be lost, because the member then only waits for its leader again.
        boolean durable = command != 0;
        needsFile |= durable;
        return !closed && !betweenRuns && write(durable);
    }

    /** The member has stopped, and lets nothing more out. The proof then survives a power failure. */
    synchronized void close() {
        writer.shutdown();
        if (file != null && opened && !closed) {
            closed = true;
            limit = Math.max(limit, covered.get());
            if (file.exists()) {
                write(true);
            }
            file.close();
        }
    }

    private boolean write(boolean sync) {
        try {
            if (file != null && needsFile) {
                file.write(new ExposureFile.Content(limit, promised, closed, boot, peers), sync);
            }
            return true;
        } catch (IOException failure) {
            if (System.nanoTime() - retryAt >= 0) {
                log.warn(
                        "{} cannot be written: {}. No data is lost, but after a crash of all members, another build may have to wait"
                                + " for the present one. Fix the cause.",
                        file,
                        failure.toString());
                retryAt = System.nanoTime() + RETRY_NANOS;
            }
            return false;
        }
    }
}
