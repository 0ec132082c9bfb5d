package io.raftify.test.containers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.raftify.test.network.Relay;
import io.raftify.test.network.RemoteStatus;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.output.FrameConsumerResultCallback;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.containers.wait.strategy.WaitStrategyTarget;

/**
 * One member of a {@link RaftClusterContainer}, with the usual methods of a container, such as {@code getLogs} and
 * {@code getMappedPort}. Mapped ports may change with a restart or a partition.
 *
 * @since 0.1.0
 */
public final class RaftContainerNode implements WaitStrategyTarget {

    static final int GRPC_PORT = 9101;
    private static final int RAFT_PORT = 7400;

    private final String id;
    private final Network peers;
    private final List<Integer> exposedPorts;
    private final Relay relay;
    private volatile String containerId = "";
    private volatile boolean cut;

    RaftContainerNode(String id, String engineHost, Network peers, List<Integer> exposedPorts) {
        this.id = id;
        this.peers = peers;
        this.exposedPorts = List.copyOf(exposedPorts);
        this.relay = new Relay(id, engineHost, this::grpcPort, () -> !cut);
    }

    /** The node id: {@code n1}, {@code n2} and so on. */
    public String id() {
        return id;
    }

    @Override
    public String getContainerId() {
        return containerId;
    }

    @Override
    public InspectContainerResponse getContainerInfo() {
        return getDockerClient().inspectContainerCmd(containerId).exec();
    }

    @Override
    public List<Integer> getExposedPorts() {
        return exposedPorts;
    }

    @Override
    public String toString() {
        return id;
    }

    String clientAddress() {
        return relay.address();
    }

    String asPeer() {
        return id + "=" + hostName() + ":" + RAFT_PORT;
    }

    /** In a reserved domain, because the engine forwards the lookup while the member is down. */
    private String hostName() {
        return id + ".raftify.test";
    }

    /** Zero while the container is down. */
    private int grpcPort() {
        try {
            return getMappedPort(GRPC_PORT);
        } catch (IllegalArgumentException | NotFoundException down) {
            return 0;
        }
    }

    RemoteStatus status() {
        int port = grpcPort();
        return port == 0 ? new RemoteStatus("", "its port is not published") : RemoteStatus.of(id, getHost(), port);
    }

    boolean isAvailable() {
        return !cut && "running".equals(getContainerInfo().getState().getStatus());
    }

    void attach(String created) {
        containerId = created;
        if (!cut) {
            connect();
        }
    }

    void cut() {
        if (!cut) {
            getDockerClient()
                    .disconnectFromNetworkCmd()
                    .withContainerId(containerId)
                    .withNetworkId(peers.getId())
                    .exec();
            cut = true;
        }
    }

    void heal() {
        if (cut) {
            connect();
            cut = false;
        }
    }

    private void connect() {
        getDockerClient()
                .connectToNetworkCmd()
                .withContainerId(containerId)
                .withNetworkId(peers.getId())
                .withContainerNetwork(new ContainerNetwork().withAliases(hostName()))
                .exec();
    }

    void restart(List<Consumer<OutputFrame>> logConsumers) {
        if (isRunning()) {
            throw new IllegalStateException(id + " cannot be restarted, because it is running. Kill it first.");
        }
        int now = (int) Instant.now().getEpochSecond();
        getDockerClient().startContainerCmd(containerId).exec();
        for (Consumer<OutputFrame> consumer : logConsumers) {
            FrameConsumerResultCallback output = new FrameConsumerResultCallback();
            output.addConsumer(OutputFrame.OutputType.STDOUT, consumer);
            output.addConsumer(OutputFrame.OutputType.STDERR, consumer);
            getDockerClient()
                    .logContainerCmd(containerId)
                    .withStdOut(true)
                    .withStdErr(true)
                    .withSince(now)
                    .withFollowStream(true)
                    .exec(output);
        }
    }

    void removeContainer() {
        try {
            if (!containerId.isEmpty()) {
                getDockerClient()
                        .removeContainerCmd(containerId)
                        .withForce(true)
                        .withRemoveVolumes(true)
                        .exec();
            }
        } catch (NotFoundException removed) {
            // Testcontainers removes a container that fails to start.
        }
    }

    void close() {
        relay.close();
        removeContainer();
    }
}
