package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.node.NodeStoppedException;
import io.raftify.replication.StateWatch;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** Members and clients while the application occupies every thread of a pool. */
@NullMarked
@Isolated
@Tag("extended")
@RaftClusterTest(
        nodes = 1,
        classes = BusyPoolTests.App.class,
        properties = {"raftify.client.timeout=60s", "raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
class BusyPoolTests {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int TASKS = 140;

    /** Enough for every worker of a pool, and for each spare one. */
    private static final int BLOCKERS = ForkJoinPool.getCommonPoolParallelism() + 256;

    private final Semaphore unblocked = new Semaphore(0);

    static class Counter {
        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.add")
        public CompletableFuture<Integer> add() {
            return CompletableFuture.completedFuture(++count);
        }

        @ReplicatedCommand("counter.schedule")
        public int schedule(String prefix, @Nullable CommandContext context) {
            for (int i = 0; i < TASKS; i++) {
                Objects.requireNonNull(context).schedule("counter.tick", prefix + i, Duration.ZERO);
                context.schedule("mail", prefix + i, Duration.ZERO);
            }
            return count;
        }

        @ReplicatedTimer("counter.tick")
        void tick(String key) {
            count++;
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }

        @ReplicatedQuery
        public CompletableFuture<Integer> countAsync() {
            return CompletableFuture.completedFuture(count);
        }
    }

    static class Mailer {
        final Set<String> sent = ConcurrentHashMap.newKeySet();

        @LeaderEffect("mail")
        void send(String key) {
            sent.add(key);
        }

        long sent(String prefix) {
            return sent.stream().filter(key -> key.startsWith(prefix)).count();
        }
    }

    @EnableAutoConfiguration
    @Import({Counter.class, Mailer.class})
    static class App {}

    @AfterEach
    void unblock() {
        unblocked.release(BLOCKERS);
    }

    @Test
    void futuresCompleteWhileTheCommonPoolIsFull(RaftCluster cluster) {
        RaftClusterClient client = cluster.client();
        fillCommonPool();

        for (var context : List.of(cluster.leader().context(), client.context())) {
            Counter counter = context.getBean(Counter.class);
            StateWatch watch = context.getBean(StateWatch.class);
            int before = counter.count();
            CompletableFuture<Integer> changed = watch.until(counter::count, count -> count > before, PATIENCE);

            assertThat(counter.add()).succeedsWithin(PATIENCE).isEqualTo(before + 1);
            assertThat(counter.countAsync()).succeedsWithin(PATIENCE).isEqualTo(before + 1);
            assertThat(changed).succeedsWithin(PATIENCE);
            assertThat(watch.until(counter::count, count -> count < 0, Duration.ofMillis(10)))
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withCauseInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void futuresCompleteDuringAndAfterTheShutdown(RaftCluster cluster) {
        RaftClusterNode member = cluster.leader();
        Counter counter = member.bean(Counter.class);
        CompletableFuture<Integer> waiting =
                member.bean(StateWatch.class).until(counter::count, count -> count < 0, Duration.ofHours(1));
        fillCommonPool();

        cluster.stop(member);

        for (CompletableFuture<Integer> future : List.of(waiting, counter.add())) {
            assertThat(future)
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withCauseInstanceOf(NodeStoppedException.class);
        }
    }

    @Test
    void timersAndEffectsRunWhileTheCommonPoolIsFull(RaftCluster cluster) {
        fillCommonPool();

        assertTasksRun(cluster.leader(), "common-");
    }

    @Test
    void timersAndEffectsRunWhileStagesBlock(RaftCluster cluster) {
        Counter counter = cluster.leader().bean(Counter.class);
        Thread test = Thread.currentThread();
        AtomicInteger blocked = new AtomicInteger();
        for (int i = 0; i < BLOCKERS; i++) {
            var unused = counter.countAsync().thenRun(() -> {
                // The stage of a future that is already complete runs on the test's thread.
                if (!Thread.currentThread().equals(test)) {
                    blocked.incrementAndGet();
                    unblocked.acquireUninterruptibly();
                }
            });
        }
        await().atMost(PATIENCE).until(() -> blocked.get() > 0);

        assertTasksRun(cluster.leader(), "stages-");
    }

    private void fillCommonPool() {
        for (int i = 0; i < BLOCKERS; i++) {
            ForkJoinPool.commonPool().execute(unblocked::acquireUninterruptibly);
        }
        await().atMost(PATIENCE).until(() -> unblocked.getQueueLength() >= ForkJoinPool.getCommonPoolParallelism());
    }

    private static void assertTasksRun(RaftClusterNode leader, String prefix) {
        Counter counter = leader.bean(Counter.class);
        int before = counter.schedule(prefix, null);

        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(leader.bean(Mailer.class).sent(prefix)).isEqualTo(TASKS);
            assertThat(counter.count()).isEqualTo(before + TASKS);
        });
    }
}
