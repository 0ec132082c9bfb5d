package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.wire.AnnouncedTasks;
import io.raftify.seam.InternalNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

@NullMarked
@RaftClusterTest(
        timeout = "120s",
        properties = {"raftify.proposal.timeout=120s", "raftify.read.timeout=120s", "raftify.effects.drain-timeout=120s"
        })
@Import({EffectHandOverTests.Shop.class, EffectHandOverTests.Outside.class})
@Tag("extended")
class EffectHandOverTests {

    private static final List<String> runs = new CopyOnWriteArrayList<>();
    private static final Semaphore mayReturn = new Semaphore(0);

    static class Shop {
        @ReplicatedState
        private long scheduled;

        @ReplicatedCommand("shop.schedule")
        public void schedule(String task, int from, int to, Duration delay, CommandContext context) {
            scheduled += to - from;
            for (int key = from; key < to; key++) {
                context.schedule(task, Integer.toString(key), delay);
            }
        }

        @ReplicatedQuery
        public long scheduled() {
            return scheduled;
        }
    }

    static class Outside {
        @LeaderEffect(value = "slow", timeout = "5m")
        void slow(String key) throws InterruptedException {
            runs.add(key);
            mayReturn.acquire();
        }

        @LeaderEffect(value = "quick", concurrency = "500")
        void quick(String key) {}
    }

    @BeforeEach
    void reset() {
        runs.clear();
        mayReturn.drainPermits();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(2)).until(condition);
    }

    private static RaftClusterNode startSlowEffects(RaftCluster cluster) {
        RaftClusterNode leader = cluster.leader();
        leader.bean(Shop.class).schedule("slow", 0, 64, Duration.ZERO, null);
        eventually(() -> runs.size() == 16);
        return leader;
    }

    private static void assertEachRanOnce(RaftCluster cluster) {
        mayReturn.release(1_000);
        cluster.awaitTimers();
        assertThat(runs).hasSize(64).doesNotHaveDuplicates();
    }

    @Test
    void gracefulStopRepeatsNoEffect(RaftCluster cluster) {
        RaftClusterNode leader = startSlowEffects(cluster);
        ConfigurableApplicationContext context = (ConfigurableApplicationContext) leader.context();
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> cluster.stop(leader));
        eventually(context::isClosed);

        mayReturn.release(16);
        stopped.join();
        assertEachRanOnce(cluster);
    }

    @Test
    void newLeaderWaitsForTheEffectsOfALivePredecessor(RaftCluster cluster) {
        RaftClusterNode former = startSlowEffects(cluster);
        eventually(() -> cluster.nodes().stream()
                .filter(node -> !node.equals(former))
                .allMatch(node -> isRunningEffects(node, former)));
        assertThat(former.bean(InternalNode.class).handOverLeadership(Duration.ofMinutes(1)))
                .isTrue();

        RaftClusterNode leader = cluster.awaitLeader();
        leader.bean(Shop.class).schedule("quick", 0, 1, Duration.ZERO, null);
        eventually(() -> leader.bean(PendingTimers.class).task("quick").pending() == 0);
        assertThat(runs).hasSize(16);
        assertEachRanOnce(cluster);
    }

    private static boolean isRunningEffects(RaftClusterNode observer, RaftClusterNode member) {
        try {
            return AnnouncedTasks.parseFrom(Objects.requireNonNull(
                                    observer.bean(InternalNode.class).announced(member.id(), "tasks")))
                            .getRunningCount()
                    > 0;
        } catch (InvalidProtocolBufferException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Test
    @Tag("slow")
    void backlogBeyondTheHeapLimitSurvivesARestartAndLeavesOtherTasksAlone(RaftCluster cluster) {
        Shop shop = cluster.leader().bean(Shop.class);
        for (int from = 0; from < 150_000; from += 10_000) {
            shop.schedule("quick", from, from + 10_000, Duration.ofDays(1), null);
        }
        cluster.awaitAgreement();
        cluster.leader().bean(InternalNode.class).snapshot().join();
        cluster.kill(cluster.nodes().toArray(RaftClusterNode[]::new));
        cluster.restore();

        assertThat(startSlowEffects(cluster).bean(Shop.class).scheduled()).isGreaterThan(150_000);
        assertEachRanOnce(cluster);
        cluster.awaitAgreement();
        for (RaftClusterNode node : cluster.nodes()) {
            assertThat(node.bean(PendingTimers.class).size()).isEqualTo(150_000);
            assertThat(node.bean(PendingTimers.class).find("quick", "149999")).isPresent();
        }
        cluster.advance(Duration.ofDays(1));
        cluster.awaitTimers();
        assertThat(cluster.leader().bean(PendingTimers.class).size()).isZero();
    }
}
