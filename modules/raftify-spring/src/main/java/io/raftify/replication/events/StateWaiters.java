package io.raftify.replication.events;

import io.raftify.client.tracing.AgentTraces;
import io.raftify.internal.DaemonThreads;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.StateWatch;
import io.raftify.replication.isolation.StateExits;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.support.Waiting;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the conditions of a {@link StateWatch} after the state has changed. */
public final class StateWaiters implements StateWatch {

    static final int CAPACITY = 10_000;

    private static final int REMOTE_THREADS = 16;
    private static final long RETRY_MILLIS = 100;
    private static final long CHEAP_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final StateGate gate;
    private final StateExits exits;
    private final Set<Waiter<?>> waiters = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread = DaemonThreads.executor("raftify-watch", 1);
    private final AtomicLong changes = new AtomicLong();
    private final AtomicBoolean roundQueued = new AtomicBoolean();
    private final AtomicBoolean retryQueued = new AtomicBoolean();

    @SuppressWarnings("ThreadLocalUsage") // A JVM can hold several members.
    private final ThreadLocal<Boolean> checking = ThreadLocal.withInitial(() -> false);

    private boolean suspended;

    /** Set on a client, where a check waits for a member. */
    private volatile @Nullable ScheduledExecutorService remoteChecks;

    private volatile Runnable onWait = () -> {};

    StateWaiters(StateGate gate, StateExits exits) {
        this.gate = gate;
        this.exits = exits;
    }

    /** Checks each waiter by itself from now on, so that a slow one does not delay the others. */
    void checkRemotely(Runnable onWait) {
        this.remoteChecks = DaemonThreads.executor("raftify-watch-check", REMOTE_THREADS);
        this.onWait = onWait;
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> until(
            Supplier<T> query, Predicate<T> done, Duration timeout) {
        if (gate.inside() != StateGate.Inside.NOTHING || isChecking()) {
            throw new IllegalStateException(
                    "StateWatch.until was called inside a command, query or condition, where waiting would block the change that it waits for. Call it afterwards.");
        }
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("The timeout must not be negative, but is " + timeout + ".");
        }
        Waiter<T> waiter = new Waiter<>(query, done);
        long before = changes.get();
        boolean answered = waiter.check();
        if (waiter.result.isDone() || !register(waiter)) {
            return waiter.result;
        }
        onWait.run();
        if (!answered || changes.get() != before) {
            queueRound();
        }
        return waiter.detach(timeout);
    }

    private synchronized boolean register(Waiter<?> waiter) {
        if (suspended || thread.isShutdown()) {
            waiter.stop();
            return false;
        }
        if (waiters.size() >= CAPACITY) {
            waiter.result.completeExceptionally(new OverloadedException("Cannot wait for the state: " + CAPACITY
                    + " calls are already waiting on this member. Retry later, or use shorter timeouts."));
            return false;
        }
        return waiters.add(waiter);
    }

    /** Whether the current thread is evaluating a condition. */
    boolean isChecking() {
        return checking.get();
    }

    public int size() {
        return waiters.size();
    }

    void stateChanged() {
        changes.incrementAndGet();
        if (!waiters.isEmpty()) {
            queueRound();
        }
    }

    private void queueRound() {
        if (roundQueued.compareAndSet(false, true)) {
            thread.execute(this::round);
        }
    }

    private void round() {
        roundQueued.set(false);
        ScheduledExecutorService pool = remoteChecks;
        if (pool != null) {
            waiters.forEach(waiter -> waiter.checkOn(pool));
            return;
        }
        long start = System.nanoTime();
        boolean answered = true;
        for (Waiter<?> waiter : waiters) {
            answered &= waiter.check();
        }
        if (!answered && retryQueued.compareAndSet(false, true)) {
            var unused = thread.schedule(
                    () -> {
                        retryQueued.set(false);
                        queueRound();
                    },
                    RETRY_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
        // Queries exclude commands, so long rounds must not follow each other without a break.
        LockSupport.parkNanos(Math.min(System.nanoTime() - start - CHEAP_ROUND_NANOS, LONGEST_REST_NANOS));
    }

    /** Fails the waiting calls, and those that would have to wait until {@link #resume()}. */
    synchronized void suspend() {
        suspended = true;
        waiters.forEach(Waiter::stop);
    }

    synchronized void resume() {
        suspended = false;
    }

    public synchronized void close() {
        thread.shutdownNow();
        waiters.forEach(Waiter::stop);
        ScheduledExecutorService pool = remoteChecks;
        if (pool != null) {
            pool.shutdownNow();
        }
    }

    private final class Waiter<T extends @Nullable Object> {

        private final Supplier<T> query;
        private final Predicate<T> done;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final AtomicLong requestedChecks = new AtomicLong();

        /** A round checks all waiters, whichever caller has requested it. */
        private final Executor inCallersTrace = AgentTraces.inCurrentTrace(Runnable::run);

        Waiter(Supplier<T> query, Predicate<T> done) {
            this.query = query;
            this.done = done;
        }

        /** Runs one check at a time, with a pause after each. */
        void checkOn(ScheduledExecutorService pool) {
            if (requestedChecks.getAndIncrement() == 0) {
                pool.execute(() -> checkAndPause(pool));
            }
        }

        private void checkAndPause(ScheduledExecutorService pool) {
            long requested = requestedChecks.get();
            boolean answered = check();
            Runnable again = () -> {
                if (!answered || requestedChecks.addAndGet(-requested) > 0) {
                    checkAndPause(pool);
                }
            };
            var unused = pool.schedule(again, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }

        /** Returns false if the state could not be read. */
        boolean check() {
            checking.set(true);
            try {
                if (!result.isDone()) {
                    inCallersTrace.execute(this::evaluate);
                }
            } catch (ReadUnavailableException unavailable) {
                return false;
            } catch (Throwable failure) {
                result.completeExceptionally(failure);
            } finally {
                checking.set(false);
            }
            return true;
        }

        private void evaluate() {
            // A supplier inside the bean can read a replicated field directly.
            T value = remoteChecks != null ? query.get() : exits.watched(query.get());
            if (done.test(value)) {
                result.complete(value);
            }
        }

        /** The caller's future, whose dependent stages run neither on the watch thread nor on the JDK's timeout thread. */
        CompletableFuture<T> detach(Duration timeout) {
            CompletableFuture<T> detached = new CompletableFuture<>();
            var unusedRemoval = result.orTimeout(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)
                    .whenComplete((value, failure) -> waiters.remove(this));
            var unusedHandoff = Waiting.then(
                    result,
                    (value, failure) -> failure == null
                            ? detached.complete(result.join())
                            : detached.completeExceptionally(failure));
            var unusedCancellation = detached.whenComplete((value, failure) -> result.cancel(false));
            return detached;
        }

        void stop() {
            result.completeExceptionally(new NodeStoppedException(
                    "The wait for the state ended because the application is shutting down. Retry on another member."));
        }
    }
}
