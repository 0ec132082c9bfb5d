package io.raftify.transport.grpc;

import static io.raftify.transport.TestMembers.ECHO;
import static io.raftify.transport.TestMembers.SOON;
import static io.raftify.transport.TestMembers.awaitConnected;
import static io.raftify.transport.TestMembers.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ChannelCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.raftify.node.NodeStartException;
import io.raftify.node.TransportSecurity;
import io.raftify.transport.grpc.TestAuthority.Renewable;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's port with TLS, and clients that are no members. */
class TlsPortTest extends MembersTest {

    @TempDir
    private static Path directory;

    private static TestAuthority authority;
    private static TransportSecurity certificateOfN1;
    private static TransportSecurity certificateOfN2;

    @BeforeAll
    static void makeCertificates() throws Exception {
        authority = new TestAuthority(directory, "our-authority");
        certificateOfN1 = authority.member("CN=n1");
        certificateOfN2 = authority.member("CN=n2");
    }

    @Test
    void handshakesAreComputedBesideTheThreadsThatCarryHeartbeats() throws Exception {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        TransportSecurity recording = new With(certificateOfN1, List.of(), List.of()) {
            @Override
            public KeyManager[] keyManagers() {
                threads.add(Thread.currentThread().getName());
                return super.keyManagers();
            }

            @Override
            public TrustManager[] trustManagers() {
                X509TrustManager authority = (X509TrustManager) super.trustManagers()[0];
                return new TrustManager[] {
                    new X509TrustManager() {
                        @Override
                        public void checkClientTrusted(X509Certificate[] chain, String authType)
                                throws CertificateException {
                            threads.add(Thread.currentThread().getName());
                            authority.checkClientTrusted(chain, authType);
                        }

                        @Override
                        public void checkServerTrusted(X509Certificate[] chain, String authType)
                                throws CertificateException {
                            authority.checkServerTrusted(chain, authType);
                        }

                        @Override
                        public X509Certificate[] getAcceptedIssuers() {
                            return authority.getAcceptedIssuers();
                        }
                    }
                };
            }
        };
        // alone, since a member calls its peers from those threads, at its own pace
        member(settings("n1", Map.of("n1", peers.get("n1"))).security(recording), ECHO);
        assertThat(threads).hasSize(1);
        threads.clear();

        assertThat(read(client(certificateOfN2), "TLSv1.3")).isNotNegative();

        assertThat(threads).isNotEmpty().allMatch(name -> name.startsWith("raftify-n1-handshake"));
    }

    @Test
    void aBrokenHandshakeIsLoggedByNobodyButTheMember() throws Exception {
        member(settings("n1", peers).security(certificateOfN1), ECHO);
        byte[] hello = {0x16, 3, 1, 0, 6, 1, 0, 0, 2, 3, 3};

        try (LibraryLogs libraries = new LibraryLogs()) {
            for (int i = 0; i < 5; i++) {
                try (Socket socket =
                        new Socket(peers.get("n1").host(), peers.get("n1").port())) {
                    socket.getOutputStream().write(hello);
                    socket.getInputStream().readAllBytes();
                }
            }

            awaitWarning("n1 refused a connection from 127.0.0.1", "TLS failed");
            assertThat(libraries.lines()).isEmpty();
        }
    }

    @Test
    void theBundlesProtocolsAndCiphersAreObeyed() throws Exception {
        String cipher = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
        member(settings("n1", peers).security(new With(certificateOfN1, List.of("TLSv1.2"), List.of(cipher))), ECHO);
        SSLContext client = client(certificateOfN2);

        assertThatThrownBy(() -> read(client, "TLSv1.3")).isInstanceOf(SSLException.class);
        assertThat(read(client, "TLSv1.2", cipher)).isNotNegative();
        assertThatThrownBy(() -> read(client, "TLSv1.2", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"))
                .isInstanceOf(SSLException.class);
    }

    @Test
    void membersWithTheSameOptionsConnect() throws Exception {
        GrpcMemberTransport n1 =
                member(settings("n1", peers).security(new With(certificateOfN1, List.of("TLSv1.2"), List.of())), ECHO);
        member(settings("n2", peers).security(new With(certificateOfN2, List.of("TLSv1.2"), List.of())), ECHO);

        awaitConnected(n1, "n2");
    }

    @Test
    void optionsThatCannotBeObeyedAreRefusedByName() {
        assertRefused(List.of("TLSv9"), List.of(), "TLSv9");
        assertRefused(List.of(), List.of("TLS_NO_SUCH_CIPHER"), "TLS_NO_SUCH_CIPHER");
        // each exists, but not together
        assertRefused(List.of("TLSv1.3"), List.of("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"), "TLSv1.3");
    }

    private void assertRefused(List<String> protocols, List<String> ciphers, String named) {
        assertRefused(new With(certificateOfN1, protocols, ciphers), "the SSL bundle's options", named);
    }

    private void assertRefused(TransportSecurity security, String... parts) {
        assertThatThrownBy(() -> member(settings("n1", peers).security(security), ECHO))
                .isInstanceOfSatisfying(
                        NodeStartException.class,
                        e -> assertThat(e.reason()).isEqualTo(NodeStartException.Reason.SECURITY))
                .hasMessageContainingAll(parts);
    }

    @Test
    void aBundleThatTrustsAllPublicAuthoritiesIsRefused() throws Exception {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);

        assertRefused(
                new With(certificateOfN1, List.of(), List.of()) {
                    @Override
                    public TrustManager[] trustManagers() {
                        return factory.getTrustManagers();
                    }
                },
                "it has no truststore");
    }

    @Test
    void anAuthorityThatIsNoLongerTrustedLetsNobodyInNotEvenThoseWhoWereInBefore() throws Exception {
        Renewable security = new Renewable(certificateOfN1);
        member(settings("n1", peers).security(security), ECHO);
        // keeps its sessions, as a member does not
        ChannelCredentials client = NettySslContextChannelCredentials.create(GrpcSslContexts.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager((X509KeyManager) certificateOfN2.keyManagers()[0])
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .build());
        try (RawStream stream = new RawStream(peers.get("n1"), client)) {
            stream.greetAs("n2", "n1");
        }

        TransportSecurity next = new TestAuthority(directory, "next-authority").nobody();
        security.renew(new With(certificateOfN1, List.of(), List.of()) {
            @Override
            public TrustManager[] trustManagers() {
                return next.trustManagers();
            }
        });

        try (RawStream stream = new RawStream(peers.get("n1"), client)) {
            stream.greet("n2", "n1");
            assertThat(stream.ended().isOk()).isFalse();
        }
        awaitWarning("n1 refused a connection from 127.0.0.1", "for n2, is not trusted");
    }

    private static SSLContext client(TransportSecurity security) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(security.keyManagers(), security.trustManagers(), new SecureRandom());
        return context;
    }

    /** The first byte that the server says on a connection of its own. */
    private int read(SSLContext client, String protocol, String... ciphers) throws IOException {
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory()
                .createSocket(peers.get("n1").host(), peers.get("n1").port())) {
            socket.setSoTimeout(Math.toIntExact(SOON.toMillis()));
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            parameters.setProtocols(new String[] {protocol});
            if (ciphers.length > 0) {
                parameters.setCipherSuites(ciphers);
            }
            socket.setSSLParameters(parameters);
            return socket.getInputStream().read();
        }
    }

    /** Certificates with options. */
    private static class With implements TransportSecurity {

        private final TransportSecurity certificates;
        private final List<String> protocols;
        private final List<String> ciphers;

        With(TransportSecurity certificates, List<String> protocols, List<String> ciphers) {
            this.certificates = certificates;
            this.protocols = protocols;
            this.ciphers = ciphers;
        }

        @Override
        public KeyManager[] keyManagers() {
            return certificates.keyManagers();
        }

        @Override
        public TrustManager[] trustManagers() {
            return certificates.trustManagers();
        }

        @Override
        public List<String> protocols() {
            return protocols;
        }

        @Override
        public List<String> ciphers() {
            return ciphers;
        }
    }
}
