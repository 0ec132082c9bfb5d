package io.raftify.test;

import io.raftify.node.ClusterClock;
import io.raftify.node.ReadUnavailableException;
import io.raftify.test.network.InProcessNetwork;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The clients of one {@link RaftCluster}. */
final class Clients {

    private final List<RaftClusterNode> nodes;
    private final InProcessNetwork network;
    private final TestTime time;
    private final List<RaftClusterClient> started = new CopyOnWriteArrayList<>();
    private final Set<RaftClusterNode> partitioned = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();

    Clients(List<RaftClusterNode> nodes, InProcessNetwork network, TestTime time) {
        this.nodes = nodes;
        this.network = network;
        this.time = time;
    }

    RaftClusterClient start(NodeApplication application, String... properties) {
        RaftClusterClient client = new RaftClusterClient("c" + count.incrementAndGet(), nodes, network);
        started.add(client);
        partitioned.forEach(client::cut);
        client.start(application, time, properties);
        return client;
    }

    /** Also affects clients that start later. */
    void cutFrom(RaftClusterNode node) {
        partitioned.add(node);
        started.forEach(client -> client.cut(node));
    }

    void heal() {
        partitioned.clear();
        started.forEach(client -> client.loseResponses(0, 0));
    }

    /** A client learns cluster time from the members' next report. */
    void awaitTimeOf(RaftClusterNode leader, Duration timeout) {
        List<RaftClusterClient> reached = started.stream()
                .filter(client -> client.running() && network.reaches(client.id(), leader.id()))
                .toList();
        if (!reached.isEmpty()) {
            Instant goal = leader.bean(ClusterClock.class).instant();
            InParallel.forEach(
                    reached,
                    client -> Patience.await("client " + client + " to see " + goal, timeout, () -> lag(client, goal)));
        }
    }

    private static @Nullable String lag(RaftClusterClient client, Instant goal) {
        try {
            Instant seen = client.bean(ClusterClock.class).instant();
            return seen.isBefore(goal) ? seen.toString() : null;
        } catch (ReadUnavailableException noReportYet) {
            // Its clock starts with the first report, which is a later one.
            return null;
        }
    }

    AutoCloseable scope() {
        List<RaftClusterClient> before = List.copyOf(started);
        return () -> killAllBut(before);
    }

    void killAllBut(List<RaftClusterClient> kept) {
        List<RaftClusterClient> victims =
                started.stream().filter(client -> !kept.contains(client)).toList();
        started.removeAll(victims);
        InParallel.forEach(victims, RaftClusterClient::kill);
    }
}
