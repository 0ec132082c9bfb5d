package io.raftify.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.transport.grpc.TestAuthority;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Members and clients report the certificates that they use before those expire. */
@NullMarked
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class CertificateExpiryTests {

    private static final String WARNING = "certificateExpiring";
    private static final String PEER = "raftify.transport.ssl.bundle=tls";

    @TempDir
    static Path directory;

    private static TestAuthority authority;
    private static KeyStore fresh;
    private static KeyStore old;

    static class Counter {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.add")
        public int add() {
            return ++count;
        }
    }

    @EnableAutoConfiguration
    static class Application {

        @Bean
        Counter counter() {
            return new Counter();
        }
    }

    @BeforeAll
    static void issue() throws Exception {
        authority = new TestAuthority(directory, "members", "-400d", 3650);
        fresh = authority.keyValidFrom("CN=n1", "-1d", 365);
        old = authority.keyValidFrom("CN=n1", "-355d", 365);
    }

    @Test
    void warningCountsUntilTheBundleIsRenewed(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext member = start(pkcs12(old, authority.trust()), PEER)) {
            assertThat(warning(member)).contains("The certificate 'CN=n1'", "between members", "expires in 9 days");
            assertThat(output).contains("expires in 9 days");
            assertThat(daysLeft(member, "peer")).isBetween(9.9, 10.0);
            assertThat(countedWarnings(member)).isOne();

            reload(member, fresh);

            assertThat(warning(member)).isNull();
            assertThat(daysLeft(member, "peer")).isBetween(363.9, 364.0);
            assertThat(countedWarnings(member)).isZero();
        }
    }

    @Test
    void warningAppearsAsTimePasses() throws Exception {
        try (ConfigurableApplicationContext member = start(pkcs12(fresh, authority.trust()), PEER)) {
            KeyStore almostDue = authority.keyValidFrom("CN=n1", "-351d+15S", 365);
            Instant due = Certificates.end((X509Certificate) almostDue.getCertificate("member"))
                    .minus(Duration.ofDays(14));
            reload(member, almostDue);

            await().atMost(Duration.ofMinutes(1)).until(() -> warning(member) != null);

            assertThat(Instant.now()).isAfter(due);
        }
    }

    @Test
    void memberWithAnExpiredPemCertificateStartsAndSaysSo(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext member = start(pem(authority.keyValidFrom("CN=n1", "-366d", 365)), PEER)) {
            assertThat(member.getBean(Counter.class).add()).isOne();
            assertThat(output.getOut()).containsPattern("ERROR.*The certificate 'CN=n1' .* expired at");
            assertThat(warning(member)).contains("expired at").doesNotContain("authority");
            assertThat(daysLeft(member, "peer")).isBetween(-1.1, -1.0);
        }
    }

    @Test
    void certificateThatIsNotValidYetIsNamedAtTheStart(CapturedOutput output) throws Exception {
        KeyStore future = authority.keyValidFrom("CN=n1", "+1d", 365);
        try (ConfigurableApplicationContext member = start(pkcs12(future, authority.trust()), PEER)) {
            assertThat(output.getOut()).containsPattern("ERROR.*is not valid until");
            assertThat(countedWarnings(member)).isOne();
        }
    }

    @Test
    void authorityIsReportedInATrustStoreAndInAChain() throws Exception {
        TestAuthority aging = new TestAuthority(directory, "aging", "-3645d", 3650);
        try (ConfigurableApplicationContext member = start(pkcs12(fresh, aging.trust()), PEER)) {
            assertThat(warning(member)).contains("The authority 'CN=aging'").doesNotContain("CN=n1");

            reload(member, aging.keyValidFrom("CN=n1", "-1d", 365));

            assertThat(warning(member)).contains("The authority 'CN=aging'");
            assertThat(daysLeft(member, "peer")).isBetween(4.9, 5.0);
        }
    }

    @Test
    void expiredAuthorityIsReportedOnlyIfItIsNeeded() throws Exception {
        // It has the name of its successor, but another key.
        TestAuthority former =
                new TestAuthority(Files.createDirectory(directory.resolve("former")), "members", "-400d", 365);
        KeyStore both = authority.trust();
        both.setCertificateEntry("former", former.trust().getCertificate("ca"));
        try (ConfigurableApplicationContext member = start(pkcs12(fresh, both), PEER)) {
            assertThat(warning(member)).isNull();
            assertThat(daysLeft(member, "peer")).isBetween(363.9, 364.0);
        }

        char[] password = TestAuthority.PASSWORD.toCharArray();
        KeyStore issued = former.keyValidFrom("CN=n1", "-1d", 365);
        Certificate[] withoutAuthority = {issued.getCertificate("member")};
        issued.setKeyEntry("member", issued.getKey("member", password), password, withoutAuthority);
        for (List<String> bundle : List.of(pkcs12(issued, both), pkcs12(fresh, former.trust()))) {
            try (ConfigurableApplicationContext member = start(bundle, PEER)) {
                assertThat(warning(member)).contains("The authority 'CN=members'", "expired at");
            }
        }
    }

    @Test
    void agingAuthorityIsLeftToTheMembersThatUseIt() throws Exception {
        TestAuthority retiring = new TestAuthority(directory, "retiring", "-3645d", 3650);
        KeyStore both = authority.trust();
        both.setCertificateEntry("retiring", retiring.trust().getCertificate("ca"));
        try (ConfigurableApplicationContext member =
                start(pkcs12(fresh, both), PEER, "raftify.service.enabled=true", "spring.grpc.server.ssl.bundle=tls")) {
            assertThat(daysLeft(member, "peer")).isBetween(363.9, 364.0);
            assertThat(warning(member))
                    .as("a client in another language may need the authority")
                    .contains("'CN=retiring' for connections to the gRPC service")
                    .doesNotContain("between members");
        }
        try (ConfigurableApplicationContext member =
                start(pkcs12(retiring.keyValidFrom("CN=n1", "-1d", 365), both), PEER)) {
            assertThat(warning(member)).contains("The authority 'CN=retiring'");
        }
    }

    @Test
    void memberUsesTheKeyOfTheAliasOnlyIfItHasTheNodeId(CapturedOutput output) throws Exception {
        KeyStore.PasswordProtection password = new KeyStore.PasswordProtection(TestAuthority.PASSWORD.toCharArray());
        KeyStore keys = authority.keyValidFrom("CN=shop.example.com", "-1d", 365);
        keys.setEntry("old", old.getEntry("member", password), password);
        String alias = "spring.ssl.bundle.jks.tls.key.alias=";
        try (ConfigurableApplicationContext member = start(pkcs12(keys, authority.trust()), PEER, alias + "member")) {
            assertThat(member.getBean(Counter.class).add()).isOne();
            assertThat(daysLeft(member, "peer")).isBetween(9.9, 10.0);
            assertThat(output).contains("Member n1 ignores the key.alias 'member'");
        }

        keys.setEntry("fresh", fresh.getEntry("member", password), password);
        try (ConfigurableApplicationContext member = start(pkcs12(keys, authority.trust()), PEER, alias + "fresh")) {
            assertThat(daysLeft(member, "peer")).isBetween(363.9, 364.0);
        }
    }

    @Test
    void shortLivedCertificateDoesNotCountWhileItIsYoung() throws Exception {
        List<String> bundle = pkcs12(authority.keyValidFrom("CN=n1", "-1H", 1), authority.trust());
        try (ConfigurableApplicationContext member = start(bundle, PEER)) {
            assertThat(warning(member)).isNotNull();
            assertThat(countedWarnings(member)).isZero();
        }
        try (ConfigurableApplicationContext member =
                start(bundle, PEER, "management.health.ssl.certificate-validity-warning-threshold=4h")) {
            assertThat(warning(member)).isNull();
        }
    }

    @Test
    void serviceKeepsItsWarningAfterAReloadBecauseItsServerKeepsTheCertificate() throws Exception {
        try (ConfigurableApplicationContext member = start(
                pkcs12(old, authority.trust()), "raftify.service.enabled=true", "spring.grpc.server.ssl.bundle=tls")) {
            reload(member, fresh);

            assertThat(warning(member)).contains("the gRPC service", "restart the member");
            assertThat(daysLeft(member, "service")).isBetween(9.9, 10.0);
        }
    }

    @Test
    void bundleThatNothingUsesIsIgnored() throws Exception {
        try (ConfigurableApplicationContext member = start(
                pkcs12(old, authority.trust()),
                "raftify.service.enabled=true",
                "spring.grpc.server.ssl.bundle=tls",
                "spring.grpc.server.ssl.enabled=false")) {
            assertThat(warning(member)).isNull();
            assertThat(member.getBean(MeterRegistry.class)
                            .find("raftify.certificate.expiry")
                            .meters())
                    .isEmpty();
        }
    }

    @Test
    void clientReportsItsBundleUntilItIsRenewed(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext client = start(
                pkcs12(old, authority.trust()),
                "raftify.client.ssl.bundle=tls",
                "raftify.client.members=127.0.0.1:" + FreePorts.one())) {
            HealthIndicator health = client.getBean("raftClientHealthIndicator", HealthIndicator.class);
            assertThat(health.health().getDetails()).containsKey(WARNING);
            assertThat(output).contains("connections of this client expires in 9 days");
            assertThat(daysLeft(client, "client")).isBetween(9.9, 10.0);

            reload(client, fresh);

            assertThat(health.health().getDetails()).doesNotContainKey(WARNING);
        }
    }

    @Test
    void authoritiesOfTheJdkAreOmitted() {
        assertThat(Certificates.of(SslBundle.of(SslStoreBundle.NONE)).neededAt(Instant.now()))
                .isEmpty();
    }

    private static @Nullable String warning(ConfigurableApplicationContext member) {
        return member.getBean(RaftNode.class).warnings().get(WARNING);
    }

    private static double countedWarnings(ConfigurableApplicationContext member) {
        return member.getBean(MeterRegistry.class)
                .get("raftify.warnings")
                .gauge()
                .value();
    }

    private static double daysLeft(ConfigurableApplicationContext context, String use) {
        return context.getBean(MeterRegistry.class)
                .get("raftify.certificate.expiry")
                .tag("use", use)
                .timeGauge()
                .value(TimeUnit.DAYS);
    }

    /** Does what Spring Boot does when it notices changed files. */
    private static void reload(ConfigurableApplicationContext context, KeyStore key) throws Exception {
        SslStoreBundle stores = SslStoreBundle.of(key, TestAuthority.PASSWORD, authority.trust());
        context.getBean(SslBundleRegistry.class)
                .updateBundle("tls", SslBundle.of(stores, SslBundleKey.of(TestAuthority.PASSWORD)));
    }

    private static ConfigurableApplicationContext start(List<String> bundle, String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(bundle.toArray(String[]::new))
                .properties(properties)
                .properties(
                        "raftify.node-id=n1",
                        "raftify.storage.type=memory",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "raftify.proposal.timeout=1m",
                        "spring.grpc.server.address=127.0.0.1",
                        "spring.grpc.server.port=0")
                .run();
    }

    private static List<String> pkcs12(KeyStore key, KeyStore trust) throws Exception {
        List<String> properties = new ArrayList<>();
        for (String store : List.of("keystore", "truststore")) {
            Path file = Files.createTempFile(directory, store, ".p12");
            try (OutputStream out = Files.newOutputStream(file)) {
                (store.equals("keystore") ? key : trust).store(out, TestAuthority.PASSWORD.toCharArray());
            }
            String prefix = "spring.ssl.bundle.jks.tls." + store;
            properties.add(prefix + ".location=" + file.toUri());
            properties.add(prefix + ".password=" + TestAuthority.PASSWORD);
        }
        return properties;
    }

    private static List<String> pem(KeyStore key) throws Exception {
        Certificate[] chain = key.getCertificateChain("member");
        byte[] secret =
                key.getKey("member", TestAuthority.PASSWORD.toCharArray()).getEncoded();
        String prefix = "spring.ssl.bundle.pem.tls.";
        return List.of(
                prefix + "keystore.private-key=" + pem("PRIVATE KEY", secret),
                prefix + "keystore.certificate=" + pem("CERTIFICATE", chain[0].getEncoded()),
                prefix + "truststore.certificate=" + pem("CERTIFICATE", chain[1].getEncoded()));
    }

    private static String pem(String label, byte[] content) throws Exception {
        String text = "-----BEGIN %s-----%n%s%n-----END %s-----%n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(content), label);
        return Files.writeString(Files.createTempFile(directory, "tls", ".pem"), text)
                .toUri()
                .toString();
    }
}
