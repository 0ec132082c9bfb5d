package io.raftify.test;

import io.raftify.client.ClusterConnection;
import io.raftify.test.network.InProcessNetwork;
import io.raftify.test.network.Relay;
import io.raftify.test.network.ResponseLoss;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/**
 * An application in client mode, from {@link RaftCluster#client}. It has no member, and calls the nodes over gRPC on loopback.
 * Thread-safe.
 *
 * @since 0.1.0
 */
public final class RaftClusterClient {

    private final String id;
    private final List<RaftClusterNode> nodes;
    private final InProcessNetwork network;
    private final List<Relay> relays;
    private final ResponseLoss loss = new ResponseLoss();
    private volatile @Nullable ConfigurableApplicationContext context;

    RaftClusterClient(String id, List<RaftClusterNode> nodes, InProcessNetwork network) {
        this.id = id;
        this.nodes = nodes;
        this.network = network;
        this.relays = nodes.stream()
                .map(node -> new Relay(id + "-" + node, node::servicePort, () -> network.reaches(id, node.id())))
                .toList();
    }

    /** Its name in logs: {@code c1}, {@code c2} and so on. */
    public String id() {
        return id;
    }

    /** Whether it was neither stopped nor killed. */
    public boolean running() {
        return context != null;
    }

    /**
     * The application's context.
     *
     * @throws IllegalStateException if the client does not run
     */
    public ApplicationContext context() {
        ApplicationContext running = context;
        if (running == null) {
            throw new IllegalStateException(
                    "Client " + id + " has ended: it was stopped or killed, or the test method that started it"
                            + " has finished. Start another with RaftCluster.client().");
        }
        return running;
    }

    /**
     * The application's bean of that type. Its commands and queries run on the nodes.
     *
     * @throws IllegalStateException if the client does not run
     */
    public <T> T bean(Class<T> type) {
        return context().getBean(type);
    }

    /** The port of its web server, with {@code webEnvironment = RANDOM_PORT}. */
    public int port() {
        return context().getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /**
     * Partitions the client from these nodes, or from all if none is given, until {@link RaftCluster#heal()}. Connections stay open
     * and silent. As in TCP, what was sent on them arrives afterwards.
     *
     * @throws IllegalArgumentException if a node belongs to another cluster
     */
    public void cut(RaftClusterNode... from) {
        if (!nodes.containsAll(List.of(from))) {
            throw new IllegalArgumentException("One of the nodes " + List.of(from) + " belongs to another cluster.");
        }
        for (RaftClusterNode node : from.length == 0 ? nodes : List.of(from)) {
            network.cut(id, node.id());
        }
    }

    /**
     * Loses responses to commands and queries after the node has handled them, until {@link RaftCluster#heal()}. Each loss also
     * breaks the stream of calls, so the client retries at once.
     *
     * @param share of the response frames, from 0 to 1
     * @param seed of the random choice
     */
    public void loseResponses(double share, long seed) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException(
                    "The share of lost responses must be from 0 to 1, but is " + share + ".");
        }
        loss.set(share, seed);
    }

    /** How many responses {@link #loseResponses} has dropped so far. */
    public long lostResponses() {
        return loss.lost();
    }

    /** Closes the context, as a deployment does. */
    public void stop() {
        ConfigurableApplicationContext running = context;
        context = null;
        try {
            if (running != null) {
                running.close();
            }
        } finally {
            relays.forEach(Relay::close);
        }
    }

    /** Breaks the connections, and then closes the context. Nothing more reaches the nodes, so its locks are held until they expire. */
    public void kill() {
        relays.forEach(Relay::sever);
        ConfigurableApplicationContext running = context;
        if (running != null) {
            // Otherwise each call during the shutdown would wait for its timeout.
            running.getBeanProvider(ClusterConnection.class).forEach(ClusterConnection::close);
        }
        stop();
    }

    void start(NodeApplication application, TestTime time, String... properties) {
        List<String> all = new ArrayList<>(List.of(properties));
        all.add("raftify.enabled=true");
        all.add("raftify.node-id=");
        all.add("raftify.standalone=false");
        all.add("raftify.client.members=" + relays.stream().map(Relay::address).collect(Collectors.joining(",")));
        all.add("raftify.client.ssl.bundle=");
        all.add("raftify.client.cluster-name=");
        // A learned address would bypass the partitions.
        all.add("raftify.client.discovery=false");
        all.add("raftify.client.allow-insecure=true");
        ApplicationContextInitializer<GenericApplicationContext> role = starting -> {
            starting.getBeanFactory().registerSingleton("raftTestTime", time);
            starting.getBeanFactory().registerSingleton("raftTestResponseLoss", loss);
        };
        try {
            context = InParallel.named(id, () -> application.start(role, all, () -> {}));
        } catch (RuntimeException | Error failure) {
            stop();
            throw failure;
        }
    }

    @Override
    public String toString() {
        return id;
    }
}
