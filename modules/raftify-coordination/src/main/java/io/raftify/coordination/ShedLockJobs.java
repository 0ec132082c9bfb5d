package io.raftify.coordination;

import io.raftify.coordination.ShedLockClaim.Period;
import io.raftify.internal.DaemonThreads;
import io.raftify.node.NodeStoppedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs that hold ShedLock locks on this member. The shutdown waits for them twice: in {@link ShedLockLifecycle}, while their beans
 * still work, and when this bean is destroyed just before the member stops, for interrupted jobs and pending releases.
 */
final class ShedLockJobs implements AutoCloseable {

    private static final Duration LAST_WAIT = Duration.ofSeconds(10);
    private static final int MIN_PRUNE_SIZE = 1_000;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Logger log = LoggerFactory.getLogger(ShedLockJobs.class);

    private final Map<ShedLockClaim, Thread> jobs = new ConcurrentHashMap<>();
    private final ShedLockReleases releases = new ShedLockReleases();
    private volatile int pruneAt = MIN_PRUNE_SIZE;
    private volatile boolean closing;
    private volatile boolean closed;

    ShedLockReleases releases() {
        return releases;
    }

    boolean isClosed() {
        return closed;
    }

    /** The current thread is about to acquire the lock for a job. */
    void begin(ShedLockClaim claim) {
        if (jobs.size() >= pruneAt) {
            // A job that calls the provider itself may never unlock.
            jobs.keySet().removeIf(ShedLockClaim::mayHaveExpired);
            pruneAt = Math.max(MIN_PRUNE_SIZE, 2 * jobs.size());
        }
        jobs.put(claim, Thread.currentThread());
        if (closing) {
            end(claim);
            throw new NodeStoppedException(
                    "ShedLock '" + claim.printableName() + "' was not acquired: the application is shutting down.");
        }
    }

    void end(ShedLockClaim claim) {
        jobs.remove(claim);
    }

    /** A job that stops the application itself cannot finish first. */
    private List<ShedLockClaim> jobsOtherThan(Thread stopping) {
        return jobs.entrySet().stream()
                .filter(job -> job.getValue().isAlive() && !job.getValue().equals(stopping))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Runs the callback once no job is running, or this bean is destroyed. Does not block. */
    void whenFinished(Runnable callback) {
        Thread stopping = Thread.currentThread();
        List<ShedLockClaim> unfinished = jobsOtherThan(stopping);
        if (unfinished.isEmpty()) {
            callback.run();
            return;
        }
        log.info("Waiting for the jobs that hold the ShedLock locks {}", names(unfinished.stream()));
        DaemonThreads.named("raftify-shedlock-stop")
                .newThread(() -> {
                    await(() -> closing || jobsOtherThan(stopping).isEmpty());
                    callback.run();
                })
                .start();
    }

    @Override
    public void close() {
        closing = true;
        Period wait = new Period(LAST_WAIT);
        await(() -> wait.isOver() || unreleased().isEmpty());
        List<String> unreleased = unreleased();
        closed = true;
        releases.close();
        if (!unreleased.isEmpty()) {
            log.warn(
                    "The member stops without releasing the ShedLock locks {}: their jobs are still running, or there is no quorum."
                            + " They stay held until lockAtMostFor. To release one earlier, run 'raftify unlock'.",
                    unreleased);
        }
    }

    /** Jobs first, because a job ends only after it has added its release. */
    private List<String> unreleased() {
        List<ShedLockClaim> unfinished = jobsOtherThan(Thread.currentThread());
        return names(Stream.concat(unfinished.stream(), releases.pending().stream()));
    }

    private static List<String> names(Stream<ShedLockClaim> claims) {
        return claims.map(ShedLockClaim::printableName).distinct().limit(20).toList();
    }

    private static void await(BooleanSupplier done) {
        while (!done.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
