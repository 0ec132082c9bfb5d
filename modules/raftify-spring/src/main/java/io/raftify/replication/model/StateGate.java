package io.raftify.replication.model;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReadConsistency;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.deploy.Exposure;
import io.raftify.replication.stored.StateAccess;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps queries and commands apart: queries run beside each other, a command runs alone. There is one gate for all
 * replicated beans, not one per bean: a command may call a command of another bean, and a query that saw one bean
 * before and the other after it would see half a command. Commands come one by one anyway.
 */
public final class StateGate implements StateAccess {

    /** What the current thread is in the middle of. */
    public enum Inside {
        NOTHING,
        COMMAND,
        QUERY
    }

    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final ThreadLocal<Inside> inside = ThreadLocal.withInitial(() -> Inside.NOTHING);

    private final ThreadLocal<@Nullable Freshness> freshness = new ThreadLocal<>();

    /** Of the thread that holds the lock for writing. */
    private @Nullable CommandContext context;

    private volatile @Nullable String broken;

    /** Closed while a replay is being verified. */
    private volatile CountDownLatch verified = new CountDownLatch(0);

    private final Exposure exposure = new Exposure();
    private final BlockingQueries blockingQueries = new BlockingQueries();
    private final LongSupplier clock;
    private final CommandTurn turn;
    private final AtomicLong waitedNanos = new AtomicLong();

    public StateGate() {
        this(System::nanoTime);
    }

    /** @param clock measures the turns of commands, not the timeouts of queries */
    StateGate(LongSupplier clock) {
        this.clock = clock;
        this.turn = new CommandTurn(clock);
    }

    /** What may leave this member, because it is known to be the state that counts. */
    public Exposure exposure() {
        return exposure;
    }

    public BlockingQueries blockingQueries() {
        return blockingQueries;
    }

    /** The total time for which commands have waited for readers. */
    public long waitedNanos() {
        return waitedNanos.get();
    }

    public Inside inside() {
        return inside.get();
    }

    @Override
    public boolean isExclusive() {
        return lock.isWriteLockedByCurrentThread();
    }

    @Override
    public boolean isShared() {
        return lock.getReadHoldCount() > 0;
    }

    /** How fresh the state is for the query that the current thread is in the middle of; null if it is in none. */
    public @Nullable Freshness freshness() {
        return freshness.get();
    }

    /** The context of the command that the current thread is in the middle of; null if it is in none. */
    public @Nullable CommandContext context() {
        return inside.get() == Inside.COMMAND ? context : null;
    }

    /** Runs a command alone. */
    public <T, E extends Throwable> T alone(CommandContext command, Work<T, E> work) throws E {
        return alone(() -> {
            context = command;
            exposure.changing();
            try {
                return work.run();
            } finally {
                context = null;
            }
        });
    }

    /** Runs a command, or what replaces the state, alone. */
    public <T, E extends Throwable> T alone(Work<T, E> work) throws E {
        long delay = 0;
        if (!lock.writeLock().tryLock()) {
            long since = clock.getAsLong();
            blockingQueries.commandWaits();
            lock.writeLock().lock();
            blockingQueries.commandContinues();
            delay = clock.getAsLong() - since;
            waitedNanos.addAndGet(delay);
        }
        inside.set(Inside.COMMAND);
        try {
            turn.commandStarted(delay);
            return work.run();
        } finally {
            turn.commandEnded();
            // Not remove(): clearing and recreating the weak entry for each call is far slower.
            inside.set(Inside.NOTHING);
            lock.writeLock().unlock();
        }
    }

    /** Whether readers keep a command out for longer than this. New readers wait meanwhile, as they would for a command. */
    public boolean isBlockedByQuery(Duration patience) {
        try {
            if (lock.getReadLockCount() == 0) {
                return false;
            }
            if (lock.writeLock().tryLock(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                lock.writeLock().unlock();
                return false;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return lock.getReadLockCount() > 0;
    }

    /** Runs what only reads, beside other readers; waits for the command in progress. */
    public <T> T shared(Supplier<T> work) {
        lock.readLock().lock();
        try {
            return work.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Runs a query, at the latest after {@code timeout}.
     *
     * @throws ReadUnavailableException if the command in progress takes longer, or the state must not be read
     */
    public <E extends Throwable> @Nullable Object query(Freshness fresh, Duration timeout, Reading<E> work) throws E {
        if (!enter(fresh, timeout)) {
            throw new ReadUnavailableException(
                    "The command that is being applied did not finish within " + timeout.toMillis() + "ms.");
        }
        try {
            return unlockedQuery(fresh, work);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Runs a query that commands need not wait for, because it reads a snapshot. */
    public <E extends Throwable> @Nullable Object unlockedQuery(Freshness fresh, Reading<E> work) throws E {
        inside.set(Inside.QUERY);
        freshness.set(fresh);
        try {
            checkNotBroken();
            try {
                return work.run();
            } finally {
                // The query may have caught the exception of a damaged stored map.
                checkNotBroken();
            }
        } finally {
            freshness.set(null);
            inside.set(Inside.NOTHING);
        }
    }

    /** Whether the current thread runs a query beside commands. */
    public boolean isInSnapshotQuery() {
        return inside.get() == Inside.QUERY && !isShared();
    }

    private void checkNotBroken() {
        String reason = broken;
        if (reason != null) {
            throw new ReadUnavailableException("The replicated state must not be read: " + reason);
        }
    }

    /** Makes queries that tolerate stale state wait. The others wait for the end of the replay anyway. */
    public void holdStaleQueries() {
        verified = new CountDownLatch(1);
    }

    public void releaseStaleQueries() {
        verified.countDown();
    }

    private boolean enter(Freshness fresh, Duration timeout) {
        boolean stale = fresh.consistency() == ReadConsistency.LOCAL || fresh.consistency() == ReadConsistency.BOUNDED;
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean gaveWay = false;
        try {
            while (lock.readLock().tryLock(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                // Checked under the lock, because the turn may have begun while this query was queued.
                if (!gaveWay && turn.isActive() && lock.getReadHoldCount() == 1 && !isExclusive()) {
                    lock.readLock().unlock();
                    turn.awaitEnd((deadline - System.nanoTime()) / 2);
                    gaveWay = true;
                    continue;
                }
                if (!stale || verified.getCount() == 0) {
                    return true;
                }
                lock.readLock().unlock();
                if (!verified.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    throw new ReadUnavailableException(
                            "This member is still replaying and verifying its log. Retry when it is ready.");
                }
            }
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ReadUnavailableException("The caller was interrupted before the state could be read.");
        }
    }

    /** Why the state must not be read, as a clause; null if it may. */
    public @Nullable String broken() {
        return broken;
    }

    /** The state was replaced by a whole one. */
    public void mended() {
        broken = null;
    }

    /** From now on no query answers, since the state may be half changed. Only a restart, or another state, mends this. */
    @Override
    public void condemn(String reason) {
        broken = reason;
        releaseStaleQueries();
    }

    @FunctionalInterface
    public interface Work<T, E extends Throwable> {
        T run() throws E;
    }

    @FunctionalInterface
    public interface Reading<E extends Throwable> {
        @Nullable Object run() throws E;
    }
}
