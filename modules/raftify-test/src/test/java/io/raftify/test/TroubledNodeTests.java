package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** A node of the test kit gets into trouble, and out of it, as a real member does. */
@NullMarked
@RaftClusterTest(
        classes = TroubledNodeTests.App.class,
        properties = {"raftify.repair.from-leader=false", "raftify.determinism.check=off"})
@Tag("slow")
class TroubledNodeTests {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void divergedNodeHasAWarningAndCanBeRepaired(RaftCluster cluster) throws Exception {
        Counter leaders = cluster.awaitLeader().bean(Counter.class);
        RaftClusterNode odd = cluster.follower();
        RaftNode node = odd.bean(RaftNode.class);
        odd.bean(Trouble.class).extra = 1;

        int answered = leaders.increment();
        await().atMost(PATIENCE).until(() -> node.warnings().containsKey("diverged"));

        odd.bean(Trouble.class).extra = 0;
        assertThat(node.repair(PATIENCE).get()).isTrue();
        odd.awaitReady();
        assertThat(odd.bean(Counter.class).count()).isEqualTo(answered);
    }

    @Test
    void nodeThatIsKilledDuringACommandRestarts(RaftCluster cluster) {
        Counter leaders = cluster.awaitLeader().bean(Counter.class);
        RaftClusterNode victim = cluster.follower();
        Trouble trouble = victim.bean(Trouble.class);
        trouble.released = new CompletableFuture<>();
        try {
            int answered = leaders.increment();
            trouble.entered.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();

            cluster.kill(victim);
            cluster.restart(victim);

            assertThat(victim.bean(Counter.class).count()).isEqualTo(answered);
        } finally {
            trouble.released.complete(true);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Counter.class, Trouble.class})
    static class App {}

    static class Trouble {
        final CompletableFuture<Boolean> entered = new CompletableFuture<>();
        volatile CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);
        volatile int extra;
    }

    static class Counter {

        private final Trouble trouble;

        @ReplicatedState
        private int count;

        Counter(Trouble trouble) {
            this.trouble = trouble;
        }

        @ReplicatedCommand("counter.increment")
        public int increment() {
            trouble.entered.complete(true);
            trouble.released.join();
            count += 1 + trouble.extra;
            return count;
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }
    }
}
