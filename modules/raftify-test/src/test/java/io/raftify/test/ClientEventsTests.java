package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterClock;
import io.raftify.node.StorageType;
import io.raftify.replication.EventDelivery;
import io.raftify.replication.Resync;
import io.raftify.replication.StateWatch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

/** A client's events, waiters and clock while its member fails. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        storage = StorageType.MEMORY,
        classes = ClientEventsTests.App.class,
        properties = {"raftify.client.timeout=60s", "raftify.proposal.timeout=60s"})
class ClientEventsTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    sealed interface Change {}

    record Counted(int count) implements Change {}

    record Opaque(Object content) implements Change {}

    static class Counter {
        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.add")
        public int add(int times, @Nullable CommandContext context) {
            for (int i = 0; i < times; i++) {
                Objects.requireNonNull(context).publish(new Counted(++count));
            }
            return count;
        }

        @ReplicatedCommand("counter.opaque")
        public void opaque(@Nullable CommandContext context) {
            Objects.requireNonNull(context).publish(new Opaque("text"));
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public int count() {
            return count;
        }
    }

    /** Keeps a copy of the count, as a cache does, and records what must never happen. */
    static class Cache {
        final List<String> violations = new CopyOnWriteArrayList<>();
        final List<Object> events = Collections.synchronizedList(new ArrayList<>());
        volatile CompletableFuture<Boolean> unblocked = CompletableFuture.completedFuture(true);
        volatile int count = -1;
        private final Counter counter;
        private int last;
        private boolean gap;

        Cache(Counter counter) {
            this.counter = counter;
        }

        @EventListener
        void changed(Change event) {
            events.add(event);
            unblocked.join();
            int next = ((Counted) event).count();
            // Only a sample is checked against the state, because each check is a remote query.
            if (next <= last || (!gap && next != last + 1) || (next % 100 < 20 && counter.count() < next)) {
                violations.add(next + " after " + last + " with the state " + counter.count());
            }
            last = next;
            gap = false;
            count = Math.max(count, next);
        }

        @EventListener
        void resync(Resync event) {
            events.add(event);
            gap = true;
            count = counter.count();
        }

        long resyncs() {
            return List.copyOf(events).stream().filter(Resync.class::isInstance).count();
        }
    }

    @EnableAutoConfiguration
    static class App {
        @Bean
        Counter counter() {
            return new Counter();
        }

        @Bean
        Cache cache(Counter counter) {
            return new Cache(counter);
        }
    }

    private static ConditionFactory eventually() {
        return await().atMost(MINUTE).pollInterval(Duration.ofMillis(20));
    }

    private static List<RaftClusterNode> serving(RaftCluster cluster) {
        return cluster.nodes().stream()
                .filter(node -> node.running() && node.bean(EventDelivery.class).streams() > 0)
                .toList();
    }

    private static RaftClusterClient connectedClient(RaftCluster cluster) {
        eventually().until(() -> serving(cluster).isEmpty());
        RaftClusterClient client = cluster.client();
        eventually().until(() -> client.bean(Cache.class).count >= 0);
        return client;
    }

    private static List<RaftClusterNode> others(RaftCluster cluster, RaftClusterNode node) {
        return cluster.nodes().stream().filter(each -> !each.equals(node)).toList();
    }

    /** The changes are made on a member, so only the stream can tell the client about them. */
    private static void survives(RaftCluster cluster, RaftClusterClient client, Consumer<RaftClusterNode> fault)
            throws Exception {
        Cache cache = client.bean(Cache.class);
        RaftClusterNode victim = eventually()
                .until(() -> serving(cluster), nodes -> nodes.size() == 1)
                .get(0);
        Counter writer = others(cluster, victim).get(0).bean(Counter.class);
        int before = writer.add(3, null);
        eventually().until(() -> cache.count == before);
        long resyncs = cache.resyncs();
        Future<Integer> waiting =
                client.bean(StateWatch.class).until(client.bean(Counter.class)::count, count -> count > before, MINUTE);
        Instant time = client.bean(ClusterClock.class).instant();

        fault.accept(victim);
        int during = writer.add(3, null);

        eventually().until(() -> cache.count == during);
        assertThat(waiting.get()).isEqualTo(during);
        assertThat(cache.resyncs()).isGreaterThan(resyncs);
        eventually().until(() -> {
            writer.add(1, null);
            return cache.events.contains(new Counted(cache.count)) && cache.count > during;
        });
        assertThat(client.bean(ClusterClock.class).instant()).isAfterOrEqualTo(time);
        assertThat(cache.violations).isEmpty();
    }

    @Test
    void leaderIsKilled(RaftCluster cluster) throws Exception {
        RaftClusterClient client = connectedClient(cluster);
        RaftClusterNode leader = cluster.awaitLeader();
        client.cut(others(cluster, leader).toArray(RaftClusterNode[]::new));
        eventually().until(() -> leader.bean(EventDelivery.class).streams() > 0);
        cluster.heal();

        survives(cluster, client, cluster::kill);
    }

    @Test
    void memberIsFrozen(RaftCluster cluster) throws Exception {
        survives(cluster, connectedClient(cluster), cluster::pause);
    }

    @Test
    void memberIsPartitionedFromItsPeersButNotFromTheClient(RaftCluster cluster) throws Exception {
        survives(
                cluster,
                connectedClient(cluster),
                victim -> others(cluster, victim).forEach(peer -> {
                    cluster.cutOneWay(victim, peer);
                    cluster.cutOneWay(peer, victim);
                }));
    }

    @Test
    void memberShutsDown(RaftCluster cluster) throws Exception {
        survives(cluster, connectedClient(cluster), cluster::stop);
    }

    @Test
    void blockedListenerAndUnserializableEventYieldAResync(RaftCluster cluster) {
        RaftClusterClient client = connectedClient(cluster);
        Cache cache = client.bean(Cache.class);
        Counter writer = cluster.awaitLeader().bean(Counter.class);
        long connected = cache.resyncs();
        writer.opaque(null);
        eventually().until(() -> cache.resyncs() > connected);

        long resyncs = cache.resyncs();
        cache.unblocked = new CompletableFuture<>();
        EventDelivery delivery = client.bean(EventDelivery.class);
        eventually().pollInterval(Duration.ofMillis(200)).until(() -> {
            writer.add(4_000, null);
            return delivery.dropped() > 0;
        });
        int count = writer.add(1, null);
        cache.unblocked.complete(true);

        eventually().until(() -> cache.count == count);
        assertThat(cache.resyncs()).isGreaterThan(resyncs);
        assertThat(cache.violations).isEmpty();
    }

    @Test
    void clockFollowsTheCluster(RaftCluster cluster) {
        ClusterClock clock = connectedClient(cluster).bean(ClusterClock.class);
        Instant before = clock.instant();
        cluster.advance(Duration.ofDays(1));

        eventually().until(clock::instant, now -> now.isAfter(before.plus(Duration.ofHours(23))));
    }
}
