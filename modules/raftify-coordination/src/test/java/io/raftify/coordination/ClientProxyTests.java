package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureChannelCredentials;
import io.raftify.client.ClusterConnection;
import io.raftify.client.RaftClient;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterClient;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Commands, queries, events and locks of a client that has one address, a balancer. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = {Tally.class, ClientProxyTests.Beans.class, TestApplication.class},
        timeout = "120s",
        properties = {TestApplication.SERVE_CLIENTS, "raftify.determinism.check=off", "raftify.client.timeout=30s"})
class ClientProxyTests {

    static class Beans {

        volatile long lastEvent;
        volatile boolean eventRepeated;

        @Bean
        @ConditionalOnProperty("test.proxy")
        ClusterConnection throughProxy(Environment environment) {
            return new ClusterConnection(
                    List.of(environment.getRequiredProperty("test.proxy")),
                    InsecureChannelCredentials.create(),
                    channel -> {});
        }

        @EventListener
        void counted(Tally.Counted event) {
            if (event.count() <= lastEvent) {
                eventRepeated = true;
            }
            lastEvent = event.count();
        }
    }

    private enum Fault {
        FREEZE,
        ISOLATE,
        KILL,
        RESET,
        FORGET
    }

    private final RaftCluster cluster;

    ClientProxyTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    /** The paths of a client to the members also show their pauses. */
    private HaProxy proxy(Path directory, String mode) throws IOException {
        TestApplication.awaitAdmission(cluster);
        return new HaProxy(
                directory,
                mode,
                List.of(cluster.client()
                        .context()
                        .getEnvironment()
                        .getRequiredProperty("raftify.client.members", String[].class)));
    }

    /** Clients still reach it. */
    private void isolate(RaftClusterNode node) {
        for (RaftClusterNode other : cluster.nodes()) {
            if (!other.equals(node)) {
                cluster.cutOneWay(node, other);
                cluster.cutOneWay(other, node);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "http"})
    void noCallFailsWhicheverMemberOrConnectionDoes(String mode, @TempDir Path directory) throws Exception {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("Seed: " + seed);
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, new Random(seed));

        try (HaProxy proxy = proxy(directory, mode);
                Load load = new Load(cluster.client("test.proxy=" + proxy.address()))) {
            load.awaitProgress();
            for (Fault fault : faults) {
                for (RaftClusterNode node : fault == Fault.FREEZE || fault == Fault.ISOLATE
                        ? cluster.nodes()
                        : List.of(cluster.awaitLeader())) {
                    System.out.println(Instant.now() + " " + fault + " " + node);
                    switch (fault) {
                        case FREEZE -> cluster.pause(node);
                        case ISOLATE -> isolate(node);
                        case KILL -> cluster.kill(node);
                        case RESET -> proxy.resetConnections();
                        case FORGET -> proxy.forgetConnections();
                    }
                    load.awaitProgress();
                    switch (fault) {
                        case FREEZE -> cluster.resume(node);
                        case KILL -> cluster.restart(node);
                        default -> cluster.heal();
                    }
                    node.awaitReady();
                }
            }
        }
    }

    @Test
    void idleClientRecoversAndItsHealthFollowsTheQuorum(@TempDir Path directory) throws Exception {
        try (HaProxy proxy = proxy(directory, "tcp");
                RaftClient unary = new RaftClient(
                        List.of(proxy.address()),
                        InsecureChannelCredentials.create(),
                        Duration.ofSeconds(20),
                        channel -> {});
                ClusterConnection idle = new ClusterConnection(
                        List.of(proxy.address()), InsecureChannelCredentials.create(), channel -> {})) {
            long count = Long.parseLong(unary.call("tally.add", ""));
            await().atMost(MINUTE).until(() -> idle.health().serving());

            proxy.forgetConnections();
            assertThat(unary.call("tally.add", "")).isEqualTo("" + (count + 1));
            await().atMost(MINUTE).until(() -> idle.health().serving());

            cluster.nodes().forEach(this::isolate);
            await().atMost(MINUTE).until(() -> idle.health().failing());
            cluster.heal();
            await().atMost(MINUTE).until(() -> idle.health().serving());
        }
    }

    /** Closing checks that each count belongs to exactly one call, and that the lease was kept. */
    private static final class Load implements AutoCloseable {

        private final Tally tally;
        private final Beans events;
        private final Lease lease;
        private final long start;
        private final Queue<Long> counts = new ConcurrentLinkedQueue<>();
        private final List<CompletableFuture<Void>> callers;
        private volatile boolean enough;

        Load(RaftClusterClient client) throws InterruptedException {
            tally = client.bean(Tally.class);
            events = client.bean(Beans.class);
            lease = client.bean(RaftLocks.class)
                    .acquire(client.id(), Duration.ofSeconds(30), MINUTE)
                    .orElseThrow();
            start = tally.count();
            callers = Stream.generate(() -> CompletableFuture.runAsync(this::count, task -> new Thread(task).start()))
                    .limit(4)
                    .toList();
        }

        private void count() {
            while (!enough) {
                long count = tally.add(null).join();
                counts.add(count);
                assertThat(tally.count()).isGreaterThanOrEqualTo(count);
            }
        }

        void awaitProgress() {
            long goal = start + counts.size() + 40;
            await().atMost(MINUTE)
                    .until(() -> events.lastEvent >= goal || callers.stream().anyMatch(CompletableFuture::isDone));
        }

        @Override
        public void close() {
            enough = true;
            callers.forEach(CompletableFuture::join);
            assertThat(counts.stream().sorted().toList())
                    .isEqualTo(LongStream.rangeClosed(start + 1, tally.count())
                            .boxed()
                            .toList());
            assertThat(events.eventRepeated).isFalse();
            assertThat(lease.valid()).isTrue();
            lease.close();
        }
    }
}
