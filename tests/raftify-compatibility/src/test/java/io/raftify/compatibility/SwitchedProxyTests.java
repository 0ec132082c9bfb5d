package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.raftify.client.CallFailedException;
import io.raftify.client.ClientOptions;
import io.raftify.client.RaftClient;
import io.raftify.coordination.Lease;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftException;
import io.raftify.test.network.Relay;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** An operator switches a client's proxy from one running cluster to another of the same name. Clients of preview 4 followed it. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class SwitchedProxyTests {

    private static final ChannelCredentials PLAIN = InsecureChannelCredentials.create();
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final String REFUSAL = "belongs to another cluster";
    private static final String FALLBACK = "now also calls";

    private static LocalCluster blue;
    private static LocalCluster green;

    private final Proxy proxy = new Proxy();

    @BeforeAll
    static void startClusters(@TempDir Path work) {
        blue = start(work.resolve("blue"));
        green = start(work.resolve("green"));
    }

    private static LocalCluster start(Path directory) {
        LocalCluster cluster = new LocalCluster(directory);
        cluster.start(
                "n1",
                List.of("n1"),
                InvoiceDesk.OPTION,
                "--raftify.service.enabled=true",
                "--raftify.service.coordination=true");
        cluster.ledger("n1").post("first", BigDecimal.ONE, null);
        return cluster;
    }

    @AfterAll
    static void stopClusters() {
        blue.close();
        green.close();
    }

    @AfterEach
    void stopProxy() {
        proxy.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callsFailWithTheReasonUntilTheProxyIsSwitchedBack(boolean unary) {
        try (RaftClient client = client(unary, ClientOptions.defaults())) {
            awaitCallsIn(blue, client);

            proxy.switchTo(green);

            assertRefused(client);
            proxy.switchTo(blue);
            awaitCallsIn(blue, client);
        }
    }

    @Test
    void fallbackToLearnedAddressesIsLoggedAndEndsWithTheSwitch(CapturedOutput output) {
        try (RaftClient client = client(false, ClientOptions.defaults())) {
            awaitCallsIn(blue, client);
            assertThat(output).doesNotContain(FALLBACK);

            proxy.refuseConnections();

            awaitCallsIn(blue, client);
            assertThat(output).containsOnlyOnce(FALLBACK).contains(FALLBACK + " 127.0.0.1:" + portOf(blue));

            proxy.switchTo(green);

            assertRefused(client);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientThatIsToldToFollowDoesSoInBothDirections(boolean unary) {
        try (RaftClient client = client(unary, ClientOptions.defaults().withFollowOtherCluster(true))) {
            assertFollows(client);
        }
    }

    private void assertFollows(RaftClient client) {
        awaitCallsIn(blue, client);
        proxy.switchTo(green);
        awaitCallsIn(green, client);
        proxy.switchTo(blue);
        awaitCallsIn(blue, client);
    }

    @Test
    void beansLocksAndEventsOfAClientDoNotBypassTheProxy() {
        try (ConfigurableApplicationContext client = startClient()) {
            awaitEventsFrom(blue, client);
            Lease lease = lock(client, newKey());
            proxy.refuseConnections();
            awaitEventsFrom(blue, client);

            proxy.switchTo(green);

            Ledger ledger = client.getBean(Ledger.class);
            patiently()
                    .untilAsserted(() -> assertThatThrownBy(ledger::statement)
                            .isInstanceOf(RaftException.class)
                            .hasMessageContaining(REFUSAL));
            String key = newKey();
            assertThatThrownBy(() -> ledger.post(key, BigDecimal.ONE, null)).hasMessageContaining(REFUSAL);
            assertThat(keysIn(blue)).doesNotContain(key);
            assertThat(keysIn(green)).doesNotContain(key);
            patiently().until(() -> !lease.valid());
            await().atMost(LocalCluster.TIMEOUT)
                    .during(Duration.ofSeconds(2))
                    .pollInSameThread()
                    .until(() -> !receivesEvent(blue, client) && !receivesEvent(green, client));
        }
    }

    @Test
    void beansLocksAndEventsFollowButNoRetryDoes() {
        try (ConfigurableApplicationContext client = startClient("--raftify.client.follow-other-cluster=true")) {
            Ledger ledger = client.getBean(Ledger.class);
            awaitEventsFrom(blue, client);
            Lease lease = lock(client, newKey());
            String unanswered = newKey();
            proxy.passable = () -> !keysIn(blue).contains(unanswered);
            CompletableFuture<Ledger.Receipt> call =
                    CompletableFuture.supplyAsync(() -> ledger.post(unanswered, BigDecimal.ONE, null));
            patiently().until(() -> keysIn(blue).contains(unanswered));

            proxy.switchTo(green);

            assertThatThrownBy(call::join).hasCauseInstanceOf(OutcomeUnknownException.class);
            awaitEventsFrom(green, client);
            String key = newKey();
            patiently().untilAsserted(() -> ledger.post(key, BigDecimal.ONE, null));
            assertThat(keysIn(green)).contains(key).doesNotContain(unanswered);
            assertThat(keysIn(blue)).contains(unanswered).doesNotContain(key);
            patiently().until(() -> !lease.valid());
            try (Lease unused = lock(client, key)) {
                assertThat(green.context("n1").getBean(Features.class).tryLock(key, CALL_TIMEOUT))
                        .isEmpty();
            }
        }
    }

    private RaftClient client(boolean unary, ClientOptions options) {
        List<String> address = List.of(proxy.address());
        return unary
                ? new RaftClient(address, PLAIN, CALL_TIMEOUT, channel -> {}, options)
                : new RaftClient(address, PLAIN, CALL_TIMEOUT, options);
    }

    private ConfigurableApplicationContext startClient(String... options) {
        Stream<String> common = Stream.of(
                InvoiceDesk.OPTION,
                "--raftify.client.members=" + proxy.address(),
                "--raftify.client.timeout=" + CALL_TIMEOUT);
        return SpringApplication.run(
                LedgerApplication.class,
                Stream.concat(common, Stream.of(options)).toArray(String[]::new));
    }

    private static Lease lock(ConfigurableApplicationContext client, String name) {
        Features features = client.getBean(Features.class);
        return patiently()
                .until(() -> features.tryLock(name, CALL_TIMEOUT), Optional::isPresent)
                .orElseThrow();
    }

    private static void awaitCallsIn(LocalCluster cluster, RaftClient client) {
        // The second call of a command uses a session.
        for (int i = 0; i < 3; i++) {
            String key = patiently().until(() -> post(client, newKey()), Objects::nonNull);
            assertThat(keysIn(cluster)).contains(key);
        }
    }

    private static void assertRefused(RaftClient client) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThatThrownBy(() -> client.query("ledger.statement", "[]"))
                        .hasMessageContaining(REFUSAL));
        String key = newKey();
        assertThatThrownBy(() -> post(client, key))
                .isInstanceOf(CallFailedException.class)
                .hasMessageContaining(REFUSAL);
        assertThat(keysIn(blue)).doesNotContain(key);
        assertThat(keysIn(green)).doesNotContain(key);
    }

    private static void awaitEventsFrom(LocalCluster cluster, ConfigurableApplicationContext client) {
        patiently().until(() -> receivesEvent(cluster, client));
    }

    /** Publishes an event on the cluster's member, and gives it a moment to arrive. */
    private static boolean receivesEvent(LocalCluster cluster, ConfigurableApplicationContext client) {
        String key = newKey();
        cluster.context("n1")
                .getBean(Invoices.class)
                .pay(key, key, new Invoices.Invoice("ann", BigDecimal.ONE, Invoices.Payment.Cash.COINS), null);
        InvoiceDesk desk = client.getBean(InvoiceDesk.class);
        try {
            await().atMost(Duration.ofSeconds(1)).until(() -> desk.events().containsKey(key));
            return true;
        } catch (ConditionTimeoutException absent) {
            return false;
        }
    }

    private static String post(RaftClient client, String key) {
        client.call("ledger.post", "[\"" + key + "\", 1]");
        return key;
    }

    private static List<String> keysIn(LocalCluster cluster) {
        return cluster.ledger("n1").statement().receipts().stream()
                .map(Ledger.Receipt::key)
                .toList();
    }

    private static String newKey() {
        return UUID.randomUUID().toString();
    }

    private static int portOf(LocalCluster cluster) {
        return cluster.context("n1").getBean(GrpcServerLifecycle.class).getPort();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(
                        failure -> failure instanceof RaftException || failure instanceof CallFailedException);
    }

    /** A TCP proxy that begins with the blue cluster. A switch breaks its connections. */
    private static final class Proxy implements AutoCloseable {

        /** Applies until the first switch. */
        volatile BooleanSupplier passable = () -> true;

        private volatile Relay route = new Relay("first", () -> portOf(blue), () -> passable.getAsBoolean());
        private final Relay front =
                new Relay("proxy", () -> PeerAddress.parse(route.address()).port(), () -> true);

        String address() {
            return front.address();
        }

        void switchTo(LocalCluster cluster) {
            Relay former = route;
            route = new Relay("later", () -> portOf(cluster), () -> true);
            former.close();
        }

        void refuseConnections() {
            route.sever();
        }

        @Override
        public void close() {
            front.close();
            route.close();
        }
    }
}
