package io.raftify.coordination;

import io.raftify.coordination.ShedLockClaim.Period;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries the releases of ShedLock locks in the background, each until its lock has expired anyway. Thread-safe. */
final class ShedLockReleases implements AutoCloseable {

    static final int MAX_PENDING = 10_000;

    private static final Logger log = LoggerFactory.getLogger(ShedLockReleases.class);

    private record Release(ShedLockClaim claim, Duration atLeast, Period retries) {}

    private final Queue<Release> pending = new LinkedBlockingQueue<>(MAX_PENDING);
    private final PeriodicTask retrying = new PeriodicTask("raftify-shedlock-release", this::retry);
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean closed;

    /** Returns false if the release will not be retried, because too many are pending or the application has stopped. */
    boolean add(ShedLockClaim claim, Duration atLeast) {
        if (closed || !pending.offer(new Release(claim, atLeast, new Period(claim.longestHold())))) {
            return false;
        }
        if (started.compareAndSet(false, true)) {
            retrying.start();
        }
        return true;
    }

    List<ShedLockClaim> pending() {
        return pending.stream().map(Release::claim).toList();
    }

    private void retry() {
        pending.removeIf(release -> release.retries().isOver());
        for (Iterator<Release> each = pending.iterator(); each.hasNext() && !closed; ) {
            Release release = each.next();
            try {
                release.claim().release(release.atLeast());
                each.remove();
            } catch (RaftException failure) {
                log.debug(
                        "The release of ShedLock '{}' failed again",
                        release.claim().printableName(),
                        failure);
                if (!(failure instanceof OutcomeUnknownException)) {
                    // The others would be rejected too.
                    return;
                }
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        retrying.close();
    }
}
