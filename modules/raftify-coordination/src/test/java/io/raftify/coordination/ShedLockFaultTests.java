package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftException;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

@Tag("slow")
@RaftClusterTest(
        classes = {TestApplication.class, ShedLockFaultTests.Schedulers.class},
        properties = {
            TestApplication.ALL_ADAPTERS,
            TestApplication.SERVE_CLIENTS,
            "raftify.proposal.timeout=2s",
            "spring.lifecycle.timeout-per-shutdown-phase=5s"
        },
        timeout = "60s")
class ShedLockFaultTests {

    private static final Duration HOUR = Duration.ofHours(1);

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(LifecycleAutoConfiguration.class)
    static class Schedulers {

        /** Spring Boot's scheduler with virtual threads, which does not wait for its jobs. */
        @Bean
        SimpleAsyncTaskScheduler threadPerJob() {
            return new SimpleAsyncTaskScheduler();
        }

        @Bean
        ThreadPoolTaskScheduler pool() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        Database database() {
            return new Database();
        }
    }

    static class Database implements DisposableBean {

        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public void destroy() {
            closed.countDown();
        }
    }

    private final RaftCluster cluster;
    private final LockConfiguration task =
            new LockConfiguration(Instant.EPOCH, UUID.randomUUID().toString(), HOUR, Duration.ZERO);

    ShedLockFaultTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void awaitAdmission() {
        TestApplication.awaitAdmission(cluster);
    }

    @Test
    void releaseIsRetriedAfterAPartition() {
        Caller holder = victim();
        SimpleLock lock = awaitLock(holder);
        holder.cut();
        lock.unlock();
        assertThat(tryLock(other(holder))).isEmpty();

        cluster.heal();
        awaitLock(other(holder));
    }

    @Test
    void extensionOutlastsAPartition() throws Exception {
        Caller holder = victim();
        SimpleLock lock = awaitLock(holder);
        holder.cut();
        CompletableFuture<Optional<SimpleLock>> extension = CompletableFuture.supplyAsync(
                () -> lock.extend(HOUR.multipliedBy(3), Duration.ZERO), job -> new Thread(job).start());
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> holder.bean(RaftMetadataStore.class).remove("nothing"))
                    .isInstanceOf(RaftException.class);
        }
        cluster.heal();

        SimpleLock extended = extension.get(1, TimeUnit.MINUTES).orElseThrow();
        cluster.advance(HOUR.multipliedBy(2));
        assertThat(tryLock(other(holder))).isEmpty();
        extended.unlock();
        awaitLock(other(holder));
    }

    @Test
    void jobFinishesAndReleasesBeforeItsBeansAndTheMemberStop() throws Exception {
        Caller holder = victim();
        CompletableFuture<String> job = startJob(holder, "threadPerJob", Duration.ofSeconds(2));
        holder.stop();

        assertThat(job.get(1, TimeUnit.MINUTES)).isEqualTo("finished");
        assertThat(tryLock(other(holder))).isPresent();
    }

    @Test
    void jobThatOutlastsTheShutdownPhaseStillReleases() throws Exception {
        Caller holder = victim();
        CompletableFuture<String> job = startJob(holder, "pool", HOUR);
        holder.stop();

        assertThat(job.get(1, TimeUnit.MINUTES)).isEqualTo("aborted");
        assertThat(tryLock(other(holder))).isPresent();
    }

    /** The job works for the given time, unless it loses its database or is interrupted; it then takes a second to clean up. */
    private CompletableFuture<String> startJob(Caller node, String scheduler, Duration work) throws Exception {
        CountDownLatch closed = node.bean(Database.class).closed;
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Runnable job = () -> {
            started.complete(true);
            boolean finished = staysClosed(closed, work);
            if (!finished) {
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, 1, TimeUnit.SECONDS)
                        .join();
            }
            outcome.complete(finished ? "finished" : "aborted");
        };
        DefaultLockingTaskExecutor executor = new DefaultLockingTaskExecutor(node.bean(LockProvider.class));
        var unused = node.context()
                .getBean(scheduler, TaskScheduler.class)
                .schedule(() -> executor.executeWithLock(job, task), Instant.EPOCH);
        started.get(1, TimeUnit.MINUTES);
        return outcome;
    }

    private static boolean staysClosed(CountDownLatch latch, Duration time) {
        try {
            return !latch.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** A caller that can fail without affecting the leader. */
    Caller victim() {
        return Caller.of(cluster, cluster.follower());
    }

    private Caller other(Caller holder) {
        return cluster.nodes().stream()
                .filter(node -> !node.id().equals(holder.id()))
                .map(node -> Caller.of(cluster, node))
                .findFirst()
                .orElseThrow();
    }

    private SimpleLock awaitLock(Caller node) {
        return await().atMost(MINUTE)
                .until(() -> tryLock(node), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<SimpleLock> tryLock(Caller node) {
        return await().atMost(MINUTE)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(RaftException.class)
                .until(() -> node.bean(LockProvider.class).lock(task), answer -> true);
    }
}
