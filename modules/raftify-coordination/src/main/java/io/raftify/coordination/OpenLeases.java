package io.raftify.coordination;

import io.raftify.internal.DaemonThreads;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices and reports the loss of this member's leases. It never waits for the cluster or for a callback. Thread-safe. */
final class OpenLeases {

    private static final int CALLBACK_THREADS = 16;
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Logger log = LoggerFactory.getLogger(OpenLeases.class);

    private final Set<HeldLease> leases = ConcurrentHashMap.newKeySet();
    private final List<Runnable> checks = new CopyOnWriteArrayList<>();
    private final ThreadPoolExecutor callbacks;
    private final Executor outsideTraces;
    private final AtomicBoolean dropping = new AtomicBoolean();

    private final Map<LossCause, Long> losses = new EnumMap<>(LossCause.class);
    private final Map<LossCause, Long> warnedAt = new EnumMap<>(LossCause.class);

    /** @param outsideTraces runs a task on the current thread, without the trace of the thread that noticed the loss */
    OpenLeases(Executor outsideTraces) {
        this.outsideTraces = outsideTraces;
        DaemonThreads threads =
                DaemonThreads.numbered("raftify-lease-callback-", 1).forApplicationCode();
        callbacks = new ThreadPoolExecutor(
                CALLBACK_THREADS,
                CALLBACK_THREADS,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(Claims.MAX_CLAIMS),
                threads);
        callbacks.allowCoreThreadTimeOut(true);
    }

    void add(HeldLease lease) {
        leases.add(lease);
    }

    void remove(HeldLease lease, boolean lost) {
        leases.remove(lease);
        if (lost) {
            countLoss(lease);
        }
    }

    /** Adds a task that runs before each check of the leases. It must not block. */
    void addCheck(Runnable check) {
        checks.add(check);
    }

    void check() {
        checks.forEach(Runnable::run);
        leases.forEach(HeldLease::check);
    }

    void runCallback(HeldLease lease, Runnable callback) {
        try {
            callbacks.execute(() -> {
                try {
                    outsideTraces.execute(callback);
                } catch (RuntimeException | Error failure) {
                    log.warn("The onLost callback of {} failed", lease, failure);
                }
            });
            dropping.set(false);
        } catch (RejectedExecutionException full) {
            if (!dropping.getAndSet(true)) {
                log.error(
                        "Callbacks for lost leases are dropped, starting with {}: {} are waiting. Do not block in them",
                        lease,
                        Claims.MAX_CLAIMS);
            }
        }
    }

    int size() {
        return leases.size();
    }

    long longestHoldMillis() {
        return TimeUnit.NANOSECONDS.toMillis(
                leases.stream().mapToLong(HeldLease::heldNanos).max().orElse(0));
    }

    synchronized long losses(LossCause cause) {
        return losses.getOrDefault(cause, 0L);
    }

    private synchronized void countLoss(HeldLease lease) {
        LossCause cause = lease.lossCause();
        long count = losses.merge(cause, 1L, Long::sum);
        long now = System.nanoTime();
        Long last = warnedAt.get(cause);
        if (last == null || now - last >= WARNING_INTERVAL_NANOS) {
            warnedAt.put(cause, now);
            log.warn(
                    "Lock '{}' (token {}) is no longer held: {}. {}. This is case {} since the start; one is logged every 10 s at most",
                    Arguments.printable(lease.name()),
                    lease.token(),
                    cause.description(),
                    cause.action(),
                    count);
        }
    }
}
