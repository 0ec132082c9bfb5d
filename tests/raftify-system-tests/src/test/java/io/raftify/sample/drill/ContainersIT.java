package io.raftify.sample.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import io.raftify.member.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.testcontainers.junit.jupiter.Testcontainers;

/**
 * Three members in containers of the sample's own image. What happens happens to the leader: the others sell on, and afterwards all
 * three have every sale. Skipped where no container engine answers.
 */
@Tag("slow")
@Testcontainers(disabledWithoutDocker = true)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ContainersIT {

    private static final Duration PATIENCE = Duration.ofSeconds(300);
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final ImageFromDockerfile image = new ImageFromDockerfile()
            .withFileFromPath("Dockerfile", Path.of("../../sample-app/Dockerfile"))
            .withFileFromPath("target/sample-app.jar", Path.of(System.getProperty("sample.jar")));

    private final Network outside = Network.newNetwork();
    private final Network inside = Network.builder()
            .createNetworkCmdModifier(network -> network.withInternal(true))
            .build();
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final List<String> sold = new ArrayList<>();

    @BeforeAll
    void startThreeContainers() {
        List<Integer> ports = FreePorts.find(IDS.size());
        for (int i = 0; i < IDS.size(); i++) {
            members.put(IDS.get(i), new Member(IDS.get(i), ports.get(i)));
        }
        members.values().forEach(Member::start);
    }

    @AfterAll
    void removeThem() {
        members.values().forEach(Member::stop);
        DockerClientFactory.lazyClient().removeImageCmd(image.get()).exec();
        inside.close();
        outside.close();
    }

    @Test
    void aLeaderThatIsKilledComesBackWithItsDisk() {
        whileTheOthersSell(
                leader -> leader.getDockerClient()
                        .killContainerCmd(leader.getContainerId())
                        .exec(),
                leader -> leader.getDockerClient()
                        .startContainerCmd(leader.getContainerId())
                        .exec());
    }

    @Test
    void aLeaderThatIsPausedFollowsTheNextOne() {
        whileTheOthersSell(
                leader -> leader.getDockerClient()
                        .pauseContainerCmd(leader.getContainerId())
                        .exec(),
                leader -> leader.getDockerClient()
                        .unpauseContainerCmd(leader.getContainerId())
                        .exec());
    }

    @Test
    void aLeaderThatIsCutOffSellsNothing() {
        whileTheOthersSell(
                leader -> {
                    leader.disconnect();
                    await().atMost(PATIENCE).until(() -> leaderKnownTo(leader) == null);
                    assertThat(leader.client.sell(new Seat(2, 1), "nobodys", "nobodys"))
                            .isInstanceOf(Answer.NothingDone.class);
                },
                Member::connect);
    }

    @Test
    void aLeaderReplacedByANewContainerIsFilledByTheOthers() {
        whileTheOthersSell(Member::stop, Member::start);
    }

    private void whileTheOthersSell(Consumer<Member> fault, Consumer<Member> end) {
        awaitAllSales();
        Member leader =
                members.get(await().atMost(PATIENCE).until(() -> leaderKnownTo(members.get("n1")), Objects::nonNull));
        fault.accept(leader);
        members.values().stream().filter(member -> member != leader).forEach(this::sell);
        end.accept(leader);
        awaitAllSales();
        sell(leader);
    }

    private static String leaderKnownTo(Member member) {
        return member.client.get("/actuator/raft").path("leaderId").stringValue(null);
    }

    private void sell(Member member) {
        String order = "order-" + (sold.size() + 1);
        Seat seat = new Seat(1, sold.size() + 1);
        // To ask again is harmless: the order has one id.
        await().atMost(PATIENCE).until(() -> member.client.sell(seat, order, order) instanceof Answer.Sold);
        sold.add(order);
    }

    private void awaitAllSales() {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            for (Member member : members.values()) {
                assertThat(member.client.ready()).as(member.id).isTrue();
                assertThat(Holdings.of(member.client, "linearizable")
                                .byShowAndSeat()
                                .values())
                        .as(member.id)
                        .extracting(Holdings.Sale::orderId)
                        .containsExactlyInAnyOrderElementsOf(sold);
            }
        });
    }

    /** It is asked through one network and talks to the others in another, so that it can still be asked when it is cut off. */
    private final class Member extends GenericContainer<Member> {

        private final String id;
        private final BoxOfficeClient client;

        Member(String id, int port) {
            super(image);
            this.id = id;
            this.client = new BoxOfficeClient(port);
            IDS.forEach(peer -> withEnv("RAFTIFY_CLUSTER_PEERS_" + peer.toUpperCase(), peer + ":9090"));
            withEnv("RAFTIFY_NODE_ID", id);
            withEnv("RAFTIFY_DATA_DIR", "/data/member");
            withEnv("RAFTIFY_TRANSPORT_ALLOW_INSECURE", "true");
            withEnv("JAVA_TOOL_OPTIONS", "-Xmx512m -XX:TieredStopAtLevel=1");
            withNetwork(outside);
            // A port that the engine chooses would be another one after a restart.
            PortBinding published =
                    new PortBinding(Ports.Binding.bindIpAndPort("127.0.0.1", port), ExposedPort.tcp(8080));
            withCreateContainerCmdModifier(
                    container -> container.getHostConfig().withPortBindings(published));
            withLogConsumer(line -> System.out.print(id + "  " + line.getUtf8String()));
        }

        @Override
        protected void containerIsCreated(String containerId) {
            connect();
        }

        void connect() {
            getDockerClient()
                    .connectToNetworkCmd()
                    .withContainerId(getContainerId())
                    .withNetworkId(inside.getId())
                    .withContainerNetwork(new ContainerNetwork().withAliases(id))
                    .exec();
        }

        void disconnect() {
            getDockerClient()
                    .disconnectFromNetworkCmd()
                    .withContainerId(getContainerId())
                    .withNetworkId(inside.getId())
                    .exec();
        }
    }
}
