package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.coordination.ValueTable.Result;
import io.raftify.coordination.ValueTable.Space;
import io.raftify.coordination.ValueTable.Write;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The orders of lost, rejected and late writes that a real partition produces too rarely. */
class ShedLockRetryTests {

    private static final Duration HOUR = Duration.ofHours(1);

    enum Fault {
        REJECTED,
        ANSWER_LOST,
        DELAYED
    }

    private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private final ValueTable table = new ValueTable(() -> now, () -> 3);
    private final Deque<Fault> faults = new ArrayDeque<>();
    private final List<Write> delayed = new ArrayList<>();
    private volatile boolean rejecting;

    private final ShedLockJobs jobs = new ShedLockJobs();
    private final ValueTable unreliable = new ValueTable(() -> now, () -> 3) {
        @Override
        public Result apply(Write write, @Nullable CommandContext context) {
            return send(write);
        }
    };
    private final RaftLockProvider provider = new RaftLockProvider(unreliable, jobs);

    @AfterEach
    void stop() {
        rejecting = false;
        jobs.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"ANSWER_LOST", "DELAYED"})
    void acquisitionWithAnUnknownOutcomeLeavesNoLock(Fault fault) {
        inject(fault, Fault.REJECTED, Fault.REJECTED);
        assertThatThrownBy(() -> lock(HOUR, Duration.ofMinutes(5))).isInstanceOf(OutcomeUnknownException.class);
        settle();
        assertThat(isHeld()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void retriedReleaseKeepsLockAtLeastFor(Fault fault) {
        SimpleLock lock = lock(HOUR, Duration.ofMinutes(5)).orElseThrow();
        inject(fault, fault);
        lock.unlock();
        settle();
        now = now.plus(Duration.ofMinutes(4));
        assertThat(isHeld()).isTrue();
        now = now.plus(MINUTE);
        assertThat(isHeld()).isFalse();
    }

    @Test
    void lateRetriesLeaveTheNextHolderAlone() {
        SimpleLock overrun = lock(HOUR, Duration.ZERO).orElseThrow();
        inject(Fault.DELAYED);
        overrun = overrun.extend(HOUR.multipliedBy(9), Duration.ZERO).orElseThrow();
        now = now.plus(Duration.ofDays(1));
        assertThat(lock(HOUR, Duration.ZERO)).isPresent();
        inject(Fault.DELAYED, Fault.ANSWER_LOST);
        overrun.unlock();
        settle();
        assertThat(isHeld()).isTrue();
        now = now.plus(HOUR);
        assertThat(isHeld()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void lateExtensionDoesNotShortenANewerOne(Fault fault) {
        SimpleLock lock = lock(HOUR, Duration.ZERO).orElseThrow();
        inject(Fault.DELAYED, fault);
        lock = lock.extend(MINUTE, Duration.ZERO).orElseThrow();
        lock = lock.extend(HOUR.multipliedBy(3), Duration.ZERO).orElseThrow();
        settle();
        now = now.plus(HOUR.multipliedBy(2));
        assertThat(isHeld()).isTrue();
        lock.unlock();
        assertThat(isHeld()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void abandonedExtensionDoesNotOutliveTheRelease(Fault fault) {
        SimpleLock lock = lock(HOUR, MINUTE).orElseThrow();
        inject(fault);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> lock.extend(HOUR, MINUTE))
                .isInstanceOfAny(OutcomeUnknownException.class, OverloadedException.class);
        lock.unlock();
        assertThat(Thread.interrupted()).isTrue();
        settle();
        now = now.plus(MINUTE);
        assertThat(isHeld()).isFalse();
    }

    @Test
    void retriesEndWithTheLock() {
        SimpleLock lock = lock(Duration.ofMillis(50), Duration.ZERO).orElseThrow();
        rejecting = true;
        assertThatThrownBy(() -> lock.extend(Duration.ofMillis(50), Duration.ZERO))
                .isInstanceOf(OverloadedException.class);
        lock.unlock();
        settle();
    }

    @Test
    void pendingReleasesAreBounded() {
        SimpleLock lock = lock(HOUR, Duration.ZERO).orElseThrow();
        rejecting = true;
        Values values = new Values(unreliable, Space.SHEDLOCK, "ShedLock");
        for (int i = 0; i < ShedLockReleases.MAX_PENDING; i++) {
            assertThat(jobs.releases().add(new ShedLockClaim(values, "other", HOUR), Duration.ZERO))
                    .isTrue();
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(OverloadedException.class);
    }

    @Test
    void shutdownWaitsForJobsAndTheirReleasesButNotForOtherHolders() throws Exception {
        assertThat(provider.lock(new LockConfiguration(now, "left to expire", HOUR, Duration.ZERO)))
                .isPresent();
        CompletableFuture<Boolean> finish = new CompletableFuture<>();
        Runnable job = () -> new DefaultLockingTaskExecutor(provider)
                .executeWithLock((Runnable) finish::join, new LockConfiguration(now, "job", HOUR, Duration.ZERO));
        new Thread(job).start();
        await().atMost(MINUTE).until(this::isHeld);

        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        CompletableFuture.runAsync(() -> jobs.whenFinished(() -> stopped.complete(true)))
                .join();
        assertThat(stopped).isNotDone();
        inject(Fault.REJECTED, Fault.REJECTED, Fault.REJECTED);
        finish.complete(true);
        stopped.get(1, TimeUnit.MINUTES);
        jobs.close();
        assertThat(isHeld()).isFalse();
        assertThatThrownBy(job::run).isInstanceOf(NodeStoppedException.class);
    }

    private Optional<SimpleLock> lock(Duration atMost, Duration atLeast) {
        return provider.lock(new LockConfiguration(now, "job", atMost, atLeast));
    }

    private synchronized boolean isHeld() {
        return table.get(Space.SHEDLOCK, "job") != null;
    }

    private synchronized void inject(Fault... next) {
        faults.addAll(List.of(next));
    }

    /** Waits for the retries, and then applies the delayed writes. */
    private void settle() {
        await().atMost(MINUTE)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> jobs.releases().pending().isEmpty());
        synchronized (this) {
            delayed.forEach(this::applyNow);
            delayed.clear();
        }
    }

    private synchronized Result send(Write write) {
        Fault fault = rejecting ? Fault.REJECTED : faults.poll();
        if (fault == null) {
            return applyNow(write);
        }
        if (fault == Fault.REJECTED) {
            throw new OverloadedException("Not applied.");
        }
        if (fault == Fault.DELAYED) {
            delayed.add(write);
        } else {
            applyNow(write);
        }
        throw new OutcomeUnknownException("No answer.", "id", () -> resolve(write));
    }

    private synchronized Result resolve(Write write) {
        if (delayed.remove(write)) {
            throw new OverloadedException("Not applied, and it never will be.");
        }
        return new Result(ValueTable.Status.WRITTEN, null);
    }

    private Result applyNow(Write write) {
        return table.apply(write, new FixedContext(1, 1, now, "n1"));
    }
}
