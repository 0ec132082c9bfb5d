package io.raftify.sample.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.docs.containers.SampleImage;
import io.raftify.test.containers.RaftClusterContainer;
import io.raftify.test.containers.RaftContainerNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.junit.jupiter.Container;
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

    @Container
    private static final RaftClusterContainer cluster = new RaftClusterContainer(SampleImage.IMAGE)
            .withExposedPorts(8080)
            .withEnv("JAVA_TOOL_OPTIONS", "-Xmx512m -XX:+UseSerialGC")
            .withStartupTimeout(PATIENCE)
            .withLogConsumer(line -> System.out.print(line.getUtf8String()));

    private final Map<Integer, BoxOfficeClient> clients = new ConcurrentHashMap<>();
    private final List<String> sold = new ArrayList<>();

    @Test
    void aLeaderThatIsKilledComesBackWithItsDisk() {
        whileTheOthersSell(cluster::kill, cluster::restart);
    }

    @Test
    void aLeaderThatIsPausedFollowsTheNextOne() {
        whileTheOthersSell(cluster::pause, cluster::resume);
    }

    @Test
    void aLeaderThatIsCutOffSellsNothing() {
        whileTheOthersSell(
                leader -> {
                    cluster.cut(leader);
                    await().atMost(PATIENCE).until(() -> leaderKnownTo(leader) == null);
                    assertThat(client(leader).sell(new Seat(2, 1), "nobodys", "nobodys"))
                            .isInstanceOf(Answer.NothingDone.class);
                },
                leader -> cluster.heal());
    }

    @Test
    void aLeaderReplacedByANewContainerIsFilledByTheOthers() {
        whileTheOthersSell(cluster::kill, cluster::replace);
    }

    @Test
    void failedStartShowsTheLogOfTheMember() {
        try (RaftClusterContainer broken = new RaftClusterContainer(SampleImage.IMAGE)
                .withNodes(1)
                .withEnv("RAFTIFY_DETERMINISM_CHECK", "mistyped")) {
            assertThatThrownBy(broken::start)
                    .isInstanceOf(ContainerLaunchException.class)
                    .hasMessageContainingAll("n1 exited", "mistyped");
            assertThat(broken.isRunning()).isFalse();
        }
    }

    @Test
    void findsTheLeaderOfAnImageWithoutTheRaftEndpoint() {
        try (RaftClusterContainer unexposed = new RaftClusterContainer(SampleImage.IMAGE)
                .withEnv("MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE", "health")
                .withEnv("JAVA_TOOL_OPTIONS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1")
                .withStartupTimeout(PATIENCE)) {
            unexposed.start();
            RaftContainerNode first = unexposed.leader();

            unexposed.kill(first);

            assertThat(unexposed.leader()).isNotSameAs(first);
        }
    }

    @Test
    void furtherAttemptStartsAllMembersAndReuseIsIgnored() {
        AtomicInteger created = new AtomicInteger();
        try (RaftClusterContainer retried = new RaftClusterContainer(SampleImage.IMAGE)
                .withNodes(2)
                .withReuse(true)
                .withStartupAttempts(2)
                .withEnv("JAVA_TOOL_OPTIONS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1")
                .withCreateContainerCmdModifier(command -> {
                    if (created.incrementAndGet() == 2) {
                        command.withEntrypoint("/missing");
                    }
                })
                .withStartupTimeout(PATIENCE)) {
            retried.start();

            assertThat(created).hasValue(4);
            assertThat(retried.nodes()).hasSize(2).allMatch(RaftContainerNode::isRunning);
        }
    }

    @Test
    void startsWithoutGrpcByAWaitStrategy() {
        try (RaftClusterContainer plain = new RaftClusterContainer(SampleImage.IMAGE)
                .withNodes(1)
                .withEnv("RAFTIFY_SERVICE_ENABLED", "false")
                .withExposedPorts(8080)
                .waitingFor(Wait.forHttp("/actuator/health/readiness").forPort(8080))
                .withStartupTimeout(PATIENCE)) {
            plain.start();

            assertThat(client(plain.nodes().get(0)).ready()).isTrue();
        }
    }

    @Test
    void theCacheOfTheImageHasTheClassesOfACommand() {
        AtomicReference<String> loaded = new AtomicReference<>("");
        try (RaftClusterContainer logging = new RaftClusterContainer(SampleImage.IMAGE)
                .withNodes(1)
                .withExposedPorts(8080)
                .withEnv("JAVA_TOOL_OPTIONS", "-Xlog:class+load")
                .withLogConsumer(line -> {
                    if (line.getUtf8String().contains("io.raftify.member.calls.Calls$Call source:")) {
                        loaded.set(line.getUtf8String());
                    }
                })
                .withStartupTimeout(PATIENCE)) {
            logging.start();
            BoxOfficeClient client = client(logging.nodes().get(0));

            await().atMost(PATIENCE).until(() -> client.sell(new Seat(1, 1), "first", "first") instanceof Answer.Sold);

            await().atMost(PATIENCE).until(() -> !loaded.get().isEmpty());
            assertThat(loaded.get()).contains("source: shared objects file");
        }
    }

    private void whileTheOthersSell(Consumer<RaftContainerNode> fault, Consumer<RaftContainerNode> end) {
        awaitAllSales();
        RaftContainerNode leader = cluster.leader();
        fault.accept(leader);
        assertThat(cluster.leader()).isNotSameAs(leader);
        cluster.nodes().stream().filter(member -> member != leader).forEach(this::sell);
        end.accept(leader);
        awaitAllSales();
        sell(leader);
    }

    private String leaderKnownTo(RaftContainerNode member) {
        return client(member).get("/actuator/raft").path("leaderId").stringValue(null);
    }

    private void sell(RaftContainerNode member) {
        String order = "order-" + (sold.size() + 1);
        Seat seat = new Seat(1, sold.size() + 1);
        // To ask again is harmless: the order has one id.
        await().atMost(PATIENCE).until(() -> client(member).sell(seat, order, order) instanceof Answer.Sold);
        sold.add(order);
    }

    private void awaitAllSales() {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            for (RaftContainerNode member : cluster.nodes()) {
                assertThat(client(member).ready()).as(member.id()).isTrue();
                assertThat(Holdings.of(client(member), "linearizable")
                                .byShowAndSeat()
                                .values())
                        .as(member.id())
                        .extracting(Holdings.Sale::orderId)
                        .containsExactlyInAnyOrderElementsOf(sold);
            }
        });
    }

    private BoxOfficeClient client(RaftContainerNode member) {
        return clients.computeIfAbsent(member.getMappedPort(8080), BoxOfficeClient::new);
    }
}
