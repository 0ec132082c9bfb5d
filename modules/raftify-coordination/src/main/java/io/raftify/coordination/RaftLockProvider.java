package io.raftify.coordination;

import io.raftify.coordination.ShedLockClaim.Period;
import io.raftify.coordination.ValueTable.Space;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;

/**
 * A ShedLock provider. Durations are measured in cluster time, so the caller's clock does not matter. A failed release is retried in the
 * background. A failed extension is retried by its caller while the lock lasts, for at most five minutes.
 *
 * <p>If an acquisition has an unknown outcome, the run is skipped, and the lock is released in the background. A
 * retried release never affects a later holder, and keeps {@code lockAtLeastFor}. A member retries at most 10,000
 * releases at a time. Beyond that, {@code unlock} throws, and the lock stays until {@code lockAtMostFor}.
 *
 * <p>A shutdown has three steps. The application first waits for running jobs, for up to
 * {@code spring.lifecycle.timeout-per-shutdown-phase}, before it destroys any bean. It then destroys the scheduler,
 * which interrupts or awaits the remaining jobs. Finally the member waits up to 10 s for those jobs and for pending
 * releases, and logs the locks that are still held. A job is code that takes the lock through a
 * {@code LockingTaskExecutor}, as ShedLock's annotation does, or in a task of a Spring scheduler. The shutdown does not
 * wait for other callers of {@code lock}.
 *
 * <p>To migrate from another provider, deploy three times. First add {@code raftify-coordination}. Then define a
 * {@code LockProvider} that takes both the old lock and one from {@code RaftLockProvider.create(beanFactory)}. Finally
 * remove that bean and the old provider, and set {@code raftify.coordination.shedlock.enabled=true}.
 *
 * <p>The lock of a killed holder stays until {@code lockAtMostFor}, unless an operator releases it with {@code raftify
 * unlock}.
 *
 * <p>These locks never conflict with a lock of {@link RaftLocks} that has the same name.
 *
 * <p>Give a {@code KeepAliveLockProvider} its own executor, because Spring's schedulers stop running periodic tasks when a shutdown
 * begins.
 *
 * <p>If the cluster does not answer, the run is skipped with an exception.
 */
public final class RaftLockProvider implements ExtensibleLockProvider {

    private static final Duration MAX_EXTENSION_RETRIES = Duration.ofMinutes(5);
    private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final Logger log = LoggerFactory.getLogger(RaftLockProvider.class);

    private final Values values;
    private final ShedLockJobs jobs;

    RaftLockProvider(ValueTable table, ShedLockJobs jobs) {
        this.values = new Values(table, Space.SHEDLOCK, "ShedLock");
        this.jobs = jobs;
    }

    /** Creates a provider for an application that wraps it in its own {@link LockProvider} bean. */
    public static RaftLockProvider create(BeanFactory beans) {
        return new RaftLockProvider(beans.getBean(ValueTable.class), beans.getBean(ShedLockJobs.class));
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        ShedLockClaim claim =
                new ShedLockClaim(values, values.checkKey(configuration.getName()), configuration.getLockAtMostFor());
        if (isCalledForAJob()) {
            jobs.begin(claim);
        }
        boolean acquired = false;
        try {
            acquired = claim.acquire();
            return acquired ? Optional.of(new TaskLock(configuration, claim)) : Optional.empty();
        } catch (OutcomeUnknownException unknown) {
            // The job will not run, so it must not be blocked until lockAtMostFor.
            releaseLater(claim, Duration.ZERO, unknown);
            throw unknown;
        } finally {
            if (!acquired) {
                jobs.end(claim);
            }
        }
    }

    /** Other callers may leave a lock to expire, or release it when a bean is destroyed. The shutdown must not wait for those. */
    private static boolean isCalledForAJob() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames ->
                        frames.anyMatch(frame -> LockingTaskExecutor.class.isAssignableFrom(frame.getDeclaringClass())
                                || frame.getClassName().startsWith("org.springframework.scheduling.")));
    }

    private void releaseLater(ShedLockClaim claim, Duration atLeast, RaftException cause) {
        if (!jobs.releases().add(claim, atLeast)) {
            log.warn(
                    "ShedLock '{}' may stay held until lockAtMostFor: its release cannot be retried, because the application has stopped"
                            + " or {} releases are pending. To release it earlier, run 'raftify unlock'.",
                    claim.printableName(),
                    ShedLockReleases.MAX_PENDING);
            throw cause;
        }
        log.warn("ShedLock '{}' will be released in the background: {}", claim.printableName(), cause.getMessage());
    }

    private final class TaskLock extends AbstractSimpleLock {

        private final ShedLockClaim claim;

        TaskLock(LockConfiguration configuration, ShedLockClaim claim) {
            super(configuration);
            this.claim = claim;
        }

        @Override
        protected void doUnlock() {
            Duration atLeast = lockConfiguration.getLockAtLeastFor();
            try {
                Interrupts.deferring(() -> {
                    claim.release(atLeast);
                    return claim;
                });
            } catch (RaftException failure) {
                releaseLater(claim, atLeast, failure);
            } finally {
                jobs.end(claim);
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration configuration) {
            if (extendWithRetries(configuration.getLockAtMostFor())) {
                return Optional.of(new TaskLock(configuration, claim));
            }
            jobs.end(claim);
            return Optional.empty();
        }

        private boolean extendWithRetries(Duration atMost) {
            Period retries = new Period(MAX_EXTENSION_RETRIES);
            while (true) {
                try {
                    return claim.extend(atMost);
                } catch (RaftException failure) {
                    if (claim.mayHaveExpired()
                            || retries.isOver()
                            || jobs.isClosed()
                            || Thread.currentThread().isInterrupted()) {
                        // KeepAliveLockProvider stops extending at an exception, and does not report it.
                        log.warn(
                                "ShedLock '{}' was not extended, so its job may also start on another member: {}",
                                claim.printableName(),
                                failure.getMessage());
                        throw failure;
                    }
                }
                LockSupport.parkNanos(RETRY_PAUSE_NANOS);
            }
        }
    }
}
