package io.raftify.clientmode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.docs.ClientExamples.Stock;
import io.raftify.docs.ClientExamples.StockClient;
import io.raftify.member.FreePorts;
import io.raftify.node.ProposalRejectedException;
import io.raftify.replication.ImportReplicatedBean;
import io.raftify.transport.grpc.TestAuthority;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.security.authentication.DefaultAuthenticationEventPublisher;

/** Clients of a member whose gRPC server requires mutual TLS. */
@NullMarked
@Tag("extended")
class SecuredClientTests {

    @TempDir
    static Path directory;

    private static final List<String> BUNDLES = new ArrayList<>();
    private static ConfigurableApplicationContext member;

    interface Convenient extends Stock {
        default int addAll(String... skus) {
            return List.of(skus).stream().mapToInt(sku -> add(sku, 1)).sum();
        }
    }

    static class StockBean implements Stock {

        @ReplicatedState
        private final Map<String, Integer> stock = new HashMap<>();

        @Override
        public int add(String sku, int quantity) {
            return stock.merge(sku, quantity, Integer::sum);
        }

        @Override
        public int available(String sku) {
            return stock.getOrDefault(sku, 0);
        }

        @ReplicatedCommand("stock.clear")
        public void clear(String sku) {
            stock.remove(sku);
        }
    }

    @EnableAutoConfiguration
    static class Shop {
        @Bean
        StockBean stock() {
            return new StockBean();
        }
    }

    @Import(DefaultAuthenticationEventPublisher.class)
    static class SecuredShop extends Shop {}

    @EnableAutoConfiguration
    @ImportReplicatedBean(name = "stock", type = Convenient.class)
    static class OtherService {}

    @EnableAutoConfiguration
    @Import(StockClient.class)
    static class DocumentedService {}

    @BeforeAll
    static void startMember() throws Exception {
        TestAuthority ours = new TestAuthority(directory, "ours");
        TestAuthority other = new TestAuthority(directory, "other");
        bundle("server", ours.keyOf("CN=server", "san=ip:127.0.0.1"), ours.trust());
        KeyStore trusted = ours.keyOf("CN=client");
        KeyStore foreign = other.keyOf("CN=client");
        bundle("client", trusted, ours.trust());
        bundle("foreign", foreign, ours.trust());
        bundle("keyless", ours.trust(), ours.trust());
        bundle("shared", TestAuthority.merge(Map.of("a", foreign, "b", trusted, "c", foreign)), ours.trust());
        KeyStore onlyForServers = ours.keyOf("CN=web", "eku=serverAuth");
        KeyStore onlyForClients = ours.keyOf("CN=client", "eku=clientAuth");
        bundle("split", TestAuthority.merge(Map.of("web", onlyForServers, "dial", onlyForClients)), ours.trust());
        member = start(Shop.class);
    }

    @AfterAll
    static void stopMember() {
        member.close();
    }

    @Test
    void sameApplicationIsAClientWithOneProperty() {
        try (ConfigurableApplicationContext client = client(Shop.class, "client")) {
            StockBean stock = client.getBean(StockBean.class);

            assertThat(stock.add("pen", 2)).isEqualTo(2);
            assertThat(member.getBean(StockBean.class).add("pen", 1)).isEqualTo(3);
            assertThat(stock.available("pen")).isEqualTo(3);
            stock.clear("pen");
            assertThat(member.getBean(StockBean.class).available("pen")).isZero();

            assertThat(client.getBeanProvider(GrpcServerLifecycle.class).stream()
                            .filter(GrpcServerLifecycle::isRunning))
                    .isEmpty();
            assertThat(client.getBean("raftClientHealthIndicator", HealthIndicator.class)
                            .health()
                            .getStatus())
                    .isEqualTo(Status.UP);
            MeterRegistry meters = client.getBean(MeterRegistry.class);
            assertThat(meters.get("raftify.proposals")
                            .tags("command", "stock.add", "outcome", "value")
                            .timer()
                            .count())
                    .isOne();
            assertThat(meters.get("raftify.queries")
                            .tags("query", "stock.available", "outcome", "value")
                            .timer()
                            .count())
                    .isOne();
            assertThat(meters.find("raftify.state.size").meters()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "require, true, client, true",
        "optional, true, client, true",
        "optional, true, keyless, false",
        "require, false, foreign, false"
    })
    void verifiedCertificateReplacesTheLoginOfSpringSecurity(
            String clientAuth, boolean verified, String bundle, boolean admitted) {
        try (ConfigurableApplicationContext secured = start(
                        SecuredShop.class,
                        "--spring.grpc.server.ssl.client-auth=" + clientAuth,
                        "--spring.grpc.server.ssl.secure=" + verified);
                ConfigurableApplicationContext client = start(
                        DocumentedService.class,
                        "--raftify.client.ssl.bundle=" + bundle,
                        "--raftify.client.members=127.0.0.1:"
                                + secured.getBean(GrpcServerLifecycle.class).getPort())) {
            Stock stock = client.getBean(Stock.class);
            if (admitted) {
                assertThat(stock.add("pen", 1)).isOne();
            } else {
                assertThatException().isThrownBy(() -> stock.add("pen", 1)).withMessageContaining("anonymous calls");
            }
        }
    }

    @Test
    void clientPresentsTheKeyOfItsAlias() {
        try (ConfigurableApplicationContext client =
                client(DocumentedService.class, "shared", "--spring.ssl.bundle.jks.shared.key.alias=b")) {
            assertThat(client.getBean(Stock.class).add("cap", 1)).isOne();
        }
    }

    @Test
    void clientDialsWithAnotherKeyIfItsAliasIsOnlyForServers() {
        try (ConfigurableApplicationContext client =
                client(DocumentedService.class, "split", "--spring.ssl.bundle.jks.split.key.alias=web")) {
            assertThat(client.getBean(Stock.class).add("hat", 1)).isOne();
        }
    }

    @Test
    void otherServiceSharesOnlyAnInterface() {
        try (ConfigurableApplicationContext client = client(OtherService.class, "client")) {
            Convenient stock = client.getBean(Convenient.class);

            assertThat(stock.addAll("ink", "ink")).isEqualTo(3);
            assertThat(stock.available("ink")).isEqualTo(2);
            assertThat(stock).hasToString("imported bean 'stock'").isEqualTo(stock);
        }
    }

    @Test
    void foreignCertificateIsRejectedUntilTheBundleIsRenewed() {
        try (ConfigurableApplicationContext client =
                client(DocumentedService.class, "foreign", "--raftify.client.timeout=1s")) {
            Stock stock = client.getBean(Stock.class);
            assertThatExceptionOfType(ProposalRejectedException.class).isThrownBy(() -> stock.add("nib", 1));

            client.getBean(SslBundleRegistry.class)
                    .updateBundle("foreign", client.getBean(SslBundles.class).getBundle("client"));

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> stock.available("nib") == 0);
        }
    }

    private static ConfigurableApplicationContext client(Class<?> application, String bundle, String... more) {
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("--raftify.client.ssl.bundle=" + bundle);
        arguments.add("--raftify.client.members=127.0.0.1:"
                + member.getBean(GrpcServerLifecycle.class).getPort());
        return start(application, arguments.toArray(String[]::new));
    }

    private static ConfigurableApplicationContext start(Class<?> application, String... arguments) {
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(BUNDLES.toArray(String[]::new))
                .properties(
                        "raftify.node-id=n1",
                        "raftify.storage.type=memory",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "raftify.proposal.timeout=1m",
                        "raftify.client.timeout=1m",
                        "raftify.service.enabled=true",
                        "spring.grpc.server.address=127.0.0.1",
                        "spring.grpc.server.port=0",
                        "spring.grpc.server.ssl.bundle=server",
                        "spring.grpc.server.ssl.client-auth=require")
                .run(arguments);
    }

    private static void bundle(String name, KeyStore key, KeyStore trust) throws Exception {
        for (Map.Entry<String, KeyStore> store :
                Map.of("keystore", key, "truststore", trust).entrySet()) {
            Path file = directory.resolve(name + "-" + store.getKey() + ".p12");
            try (OutputStream out = Files.newOutputStream(file)) {
                store.getValue().store(out, TestAuthority.PASSWORD.toCharArray());
            }
            String prefix = "spring.ssl.bundle.jks." + name + "." + store.getKey();
            BUNDLES.add(prefix + ".location=" + file.toUri());
            BUNDLES.add(prefix + ".password=" + TestAuthority.PASSWORD);
            BUNDLES.add(prefix + ".type=PKCS12");
        }
    }
}
