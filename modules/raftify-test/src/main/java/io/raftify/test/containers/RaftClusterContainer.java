package io.raftify.test.containers;

import io.raftify.test.network.RemoteStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.WaitAllStrategy;
import org.testcontainers.containers.wait.strategy.WaitStrategy;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.utility.DockerImageName;

/**
 * A cluster in containers of an application's image, without TLS. With {@code @ServiceConnection}, the application under test is its
 * client. The members admit anonymous clients and operators, unless a rule of the application denies them. Not thread-safe.
 *
 * <p>Inherited settings, such as {@code withEnv} and {@code withExposedPorts}, apply to every member. Inherited methods that inspect a
 * container see only the newest, so use those of the {@link #nodes()}.
 *
 * <p>The start and {@link #leader()} ask the members' gRPC service. If the image has no gRPC server, set
 * {@code RAFTIFY_SERVICE_ENABLED=false}. In that case, or if the service needs a login, give {@code waitingFor} a strategy.
 *
 * <p>For locks, set {@code RAFTIFY_SERVICE_COORDINATION=true} with {@code withEnv}. For {@code spring-boot:test-run},
 * return the cluster from a bean method that is marked {@code ServiceConnection}.
 *
 * @since 0.1.0
 */
public final class RaftClusterContainer extends GenericContainer<RaftClusterContainer> {

    private static final long POLL_MILLIS = 250;

    // Ports are published through one network and members talk in another, so a test still reaches a member that is cut
    // off.
    private final Network outside = Network.newNetwork();
    private final Network peers = Network.builder()
            .createNetworkCmdModifier(network -> network.withInternal(true))
            .build();
    private final WaitStrategy noStrategy = new WaitAllStrategy();
    private final List<RaftContainerNode> nodes = new ArrayList<>();
    private @Nullable RaftContainerNode creating;
    private Duration timeout = Duration.ofMinutes(2);
    private int size = 3;
    private int attempts = 1;

    /** Takes the name of an image, such as {@code shop:1}. */
    public RaftClusterContainer(String image) {
        this(DockerImageName.parse(image));
    }

    /** Takes the name of an image. */
    public RaftClusterContainer(DockerImageName image) {
        this(new RemoteDockerImage(image));
    }

    /** Takes an image that is yet to be built, such as an {@code ImageFromDockerfile}. */
    public RaftClusterContainer(Future<String> image) {
        this(new RemoteDockerImage(image));
    }

    private RaftClusterContainer(RemoteDockerImage image) {
        super(image);
        setNetwork(outside);
        setWaitStrategy(noStrategy);
        addEnv("RAFTIFY_STANDALONE", "false");
        addEnv("RAFTIFY_DATA_DIR", "/tmp/raftify");
        addEnv("RAFTIFY_TRANSPORT_ALLOW_INSECURE", "true");
        addEnv("RAFTIFY_TRANSPORT_SSL_BUNDLE", "");
        addEnv("RAFTIFY_SERVICE_ENABLED", "true");
        addEnv("RAFTIFY_SERVICE_ALLOW_ANONYMOUS", "true");
        addEnv("RAFTIFY_SECURITY_ALLOW_ANONYMOUS", "true");
        addEnv("SPRING_GRPC_SERVER_ADDRESS", "0.0.0.0");
        addEnv("SPRING_GRPC_SERVER_PORT", String.valueOf(RaftContainerNode.GRPC_PORT));
        addEnv("SPRING_GRPC_SERVER_SSL_ENABLED", "false");
    }

    /** The number of members at the next start; 3 by default. */
    public RaftClusterContainer withNodes(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("A cluster needs at least one node, but got " + count + ".");
        }
        size = count;
        return this;
    }

    /** Limits each wait for a member or a leader; two minutes by default. */
    @Override
    public RaftClusterContainer withStartupTimeout(Duration limit) {
        timeout = limit;
        return super.withStartupTimeout(limit);
    }

    /** How often {@link #start()} tries to start the whole cluster; once by default. */
    @Override
    public RaftClusterContainer withStartupAttempts(int count) {
        // The superclass would retry one container, after it has removed all the others.
        attempts = count;
        return this;
    }

    /** Has no effect, because a cluster cannot be reused: its networks and addresses end with the JVM. */
    @Override
    public RaftClusterContainer withReuse(boolean reusable) {
        if (reusable) {
            logger().warn(
                            "A RaftClusterContainer cannot be reused, so each run starts a new cluster. Remove withReuse.");
        }
        return this;
    }

    /** Starts all members, and waits until they have a leader. Does nothing if the cluster was started. */
    @Override
    public void start() {
        for (int attempt = 1; !isRunning(); attempt++) {
            try {
                startMembers();
            } catch (RuntimeException failure) {
                stop();
                if (attempt >= attempts || Thread.currentThread().isInterrupted()) {
                    throw failure;
                }
                logger().warn("Attempt {} of {} to start the cluster failed", attempt, attempts, failure);
            }
        }
    }

    private void startMembers() {
        addExposedPort(RaftContainerNode.GRPC_PORT);
        for (int i = 1; i <= size; i++) {
            nodes.add(new RaftContainerNode("n" + i, getHost(), peers, getExposedPorts()));
        }
        addEnv(
                "RAFTIFY_CLUSTER_PEERS",
                nodes.stream().map(RaftContainerNode::asPeer).collect(Collectors.joining(",")));
        List.copyOf(nodes).forEach(this::create);
        nodes.forEach(this::awaitStart);
        if (noStrategy.equals(getWaitStrategy())) {
            leader();
        }
    }

    /** The superclass creates every container, so that none of its settings is lost. */
    private void create(RaftContainerNode node) {
        creating = node;
        addEnv("RAFTIFY_NODE_ID", node.id());
        if (getContainerId() == null) {
            super.start();
        } else {
            doStart();
        }
    }

    @Override
    protected void containerIsCreated(String containerId) {
        Objects.requireNonNull(creating).attach(containerId);
    }

    @Override
    protected void waitUntilContainerStarted() {
        // No member is ready before the others exist.
    }

    /** True from {@link #start()} to {@link #stop()}, even while members are down. */
    @Override
    public boolean isRunning() {
        return !nodes.isEmpty();
    }

    /** Removes all containers with their data. */
    @Override
    public void stop() {
        nodes.forEach(RaftContainerNode::close);
        nodes.clear();
        super.stop();
        peers.close();
        outside.close();
    }

    /** All members, including those that are down. */
    public List<RaftContainerNode> nodes() {
        if (!isRunning()) {
            throw new IllegalStateException(
                    "The cluster is not running. Call start(), or declare it as a @Container or a bean.");
        }
        return List.copyOf(nodes);
    }

    /** The members' gRPC addresses on loopback, which outlast restarts. Turn off the discovery of a client that gets them. */
    public List<String> addresses() {
        return nodes().stream().map(RaftContainerNode::clientAddress).toList();
    }

    /**
     * Waits until the members that are not killed, paused or cut off agree on one of them as the leader.
     *
     * @throws IllegalStateException if they do not within the startup timeout
     */
    public RaftContainerNode leader() {
        long began = System.nanoTime();
        while (true) {
            Map<RaftContainerNode, RemoteStatus> views = new LinkedHashMap<>();
            nodes().stream().filter(RaftContainerNode::isAvailable).forEach(node -> views.put(node, node.status()));
            for (Map.Entry<RaftContainerNode, RemoteStatus> own : views.entrySet()) {
                String id = own.getKey().id();
                if (own.getValue().leaderId().equals(id)
                        && views.values().stream().allMatch(view -> view.follows(id))) {
                    return own.getKey();
                }
            }
            if (!pauseBeforeRetry(began)) {
                throw new IllegalStateException("No leader was elected within " + timeout
                        + ". That needs a majority of " + nodes + ". The available members report " + views + ".");
            }
        }
    }

    /** Ends the processes with SIGKILL. Their data stays. */
    public void kill(RaftContainerNode... victims) {
        for (RaftContainerNode node : victims) {
            getDockerClient().killContainerCmd(node.getContainerId()).exec();
        }
    }

    /** Starts killed members with their data, and waits until they answer. */
    public void restart(RaftContainerNode... killed) {
        List.of(killed).forEach(node -> node.restart(getLogConsumers()));
        List.of(killed).forEach(this::awaitStart);
    }

    /** Replaces a member's container with one that has no data, and waits until it answers. */
    public void replace(RaftContainerNode node) {
        node.removeContainer();
        create(node);
        awaitStart(node);
    }

    /** Freezes the processes. Their connections stay open. */
    public void pause(RaftContainerNode... running) {
        for (RaftContainerNode node : running) {
            getDockerClient().pauseContainerCmd(node.getContainerId()).exec();
        }
    }

    /** Lets paused members continue. */
    public void resume(RaftContainerNode... paused) {
        for (RaftContainerNode node : paused) {
            getDockerClient().unpauseContainerCmd(node.getContainerId()).exec();
        }
    }

    /** Partitions a member from all others and from the clients of {@link #addresses()}. Its mapped ports stay reachable. */
    public void cut(RaftContainerNode node) {
        node.cut();
    }

    /** Ends all partitions. */
    public void heal() {
        nodes().forEach(RaftContainerNode::heal);
    }

    private void awaitStart(RaftContainerNode node) {
        if (!noStrategy.equals(getWaitStrategy())) {
            getWaitStrategy().waitUntilReady(node);
            return;
        }
        long began = System.nanoTime();
        for (RemoteStatus status = node.status(); status.failure() != null; status = node.status()) {
            if (!node.isRunning()) {
                throw new ContainerLaunchException(node + " exited during its start. Its log:\n" + node.getLogs());
            }
            if (!pauseBeforeRetry(began)) {
                throw new ContainerLaunchException(
                        "The gRPC service of " + node + " did not answer within " + timeout + ": " + status.failure()
                                + ". Use withStartupTimeout or waitingFor. Its log:\n" + node.getLogs());
            }
        }
    }

    /** Returns false if the timeout has passed. */
    private boolean pauseBeforeRetry(long began) {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for the cluster.", interrupted);
        }
        return System.nanoTime() - began < timeout.toNanos();
    }
}
