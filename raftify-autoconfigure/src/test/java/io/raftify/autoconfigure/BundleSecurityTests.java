package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftify.member.FreePorts;
import io.raftify.node.NodeStartException;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.TransportSecurity;
import io.raftify.transport.grpc.GrpcMemberTransport;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;

/** From the properties of a bundle to a member's port, without the rest of the member. */
@Tag("extended")
class BundleSecurityTests {

    private static final String BUNDLE = "spring.ssl.bundle.jks.members.";

    @TempDir
    static Path directory;

    private static Authority authority;
    private static List<String> bundle;

    private final int port = FreePorts.one();
    private final ApplicationContextRunner application = application(bundle);

    /** Once for all: each certificate takes processes of its own. */
    @BeforeAll
    static void makeCertificates() throws Exception {
        authority = new Authority(directory, "ours");
        bundle = authority.bundle("n1");
    }

    private ApplicationContextRunner application(List<String> bundle) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
                .withUserConfiguration(Properties.class)
                .withPropertyValues(bundle.toArray(String[]::new))
                .withPropertyValues(
                        "raftify.node-id=n1",
                        "raftify.data-dir=" + directory.resolve("n1"),
                        "raftify.cluster.peers.n1=127.0.0.1:" + port);
    }

    @Test
    void aRenewedCertificateIsUsedForNewConnectionsWithoutARestart() {
        application
                .withPropertyValues(BUNDLE + "reload-on-update=true", "spring.ssl.bundle.watch.file.quiet-period=100ms")
                .run(context -> {
                    SslBundles bundles = context.getBean(SslBundles.class);
                    SSLContext client = bundles.getBundle("members").createSslContext();
                    RaftNodeSettings settings =
                            new MemberSettings(context.getBean(RaftifyProperties.class), bundles).settings();
                    try (GrpcMemberTransport member = new GrpcMemberTransport(settings)) {
                        member.start((peer, kind, payload, responder) -> {});
                        Certificate first = presentedTo(client);
                        assertThat(presentedTo(client)).isEqualTo(first);

                        authority.renew("n1");

                        await().atMost(Duration.ofSeconds(60))
                                .untilAsserted(
                                        () -> assertThat(presentedTo(client)).isNotEqualTo(first));
                    }
                });
    }

    @Test
    void unusableRenewalKeepsTheCertificateAndWarnsUntilItIsFixed() {
        application.run(context -> {
            DefaultSslBundleRegistry bundles = context.getBean(DefaultSslBundleRegistry.class);
            SslBundle usable = bundles.getBundle("members");
            SSLContext client = usable.createSslContext();
            RaftNodeSettings settings =
                    new MemberSettings(context.getBean(RaftifyProperties.class), bundles).settings();
            BundleSecurity security = (BundleSecurity) Objects.requireNonNull(settings.security());
            try (GrpcMemberTransport member = new GrpcMemberTransport(settings)) {
                member.start((peer, kind, payload, responder) -> {});
                Certificate first = presentedTo(client);

                bundles.updateBundle("members", SslBundle.of(usable.getStores(), SslBundleKey.of(null, "absent")));
                assertThat(security.warning()).contains("'members' cannot be used");

                SslBundle withoutKeys = mock(SslBundle.class, RETURNS_DEEP_STUBS);
                when(withoutKeys.getManagers().getKeyManagers()).thenReturn(new KeyManager[0]);
                bundles.updateBundle("members", withoutKeys);
                assertThat(presentedTo(client)).isEqualTo(first);
                assertThat(member.certificateWarning()).contains("previous one stays in use");

                bundles.updateBundle("members", usable);
                presentedTo(client);
                assertThat(security.warning()).isNull();
                assertThat(member.certificateWarning()).isNull();
            }
        });
    }

    @Test
    void keyAndTrustAreReadOnceAndNotForEachHandshake() {
        application.run(context -> {
            TransportSecurity security =
                    securityOf(context.getBean(RaftifyProperties.class), context.getBean(SslBundles.class));

            assertThat(security.keyManagers()).isSameAs(security.keyManagers());
            assertThat(security.trustManagers()).isSameAs(security.trustManagers());
        });
    }

    @Test
    void theOptionsOfTheBundleReachTheMember() {
        application
                .withPropertyValues(
                        BUNDLE + "options.enabled-protocols=TLSv1.3", BUNDLE + "options.ciphers=TLS_AES_256_GCM_SHA384")
                .run(context -> {
                    TransportSecurity security =
                            securityOf(context.getBean(RaftifyProperties.class), context.getBean(SslBundles.class));

                    assertThat(security.protocols()).containsExactly("TLSv1.3");
                    assertThat(security.ciphers()).containsExactly("TLS_AES_256_GCM_SHA384");
                });
    }

    @Test
    void aBundleWithoutATruststoreIsRefused() {
        List<String> withoutTrust =
                bundle.stream().filter(each -> !each.contains("truststore")).toList();
        application(withoutTrust).run(context -> {
            RaftNodeSettings settings = new MemberSettings(
                            context.getBean(RaftifyProperties.class), context.getBean(SslBundles.class))
                    .settings();
            try (GrpcMemberTransport member = new GrpcMemberTransport(settings)) {
                assertThatThrownBy(() -> member.start((peer, kind, payload, responder) -> {}))
                        .isInstanceOf(NodeStartException.class)
                        .hasMessageContaining("no truststore");
            }
        });
    }

    @Test
    void aProtocolOfTheWholeBundleIsRefusedByName() {
        application
                .withPropertyValues(BUNDLE + "protocol=TLSv1.2")
                .run(context -> assertThatThrownBy(() ->
                                securityOf(context.getBean(RaftifyProperties.class), context.getBean(SslBundles.class)))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContaining("'members'")
                        .hasMessageContaining("'TLSv1.2'"));
    }

    private static TransportSecurity securityOf(RaftifyProperties properties, SslBundles bundles) {
        return Objects.requireNonNull(
                new MemberSettings(properties, bundles).settings().security());
    }

    private Certificate presentedTo(SSLContext client) throws Exception {
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            Certificate presented = socket.getSession().getPeerCertificates()[0];
            // else it would be resumed, and no certificate shown
            socket.getSession().invalidate();
            return presented;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(RaftifyProperties.class)
    static class Properties {}
}
