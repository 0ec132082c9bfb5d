package io.raftify.test;

import io.raftify.test.network.InProcessNetwork;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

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
