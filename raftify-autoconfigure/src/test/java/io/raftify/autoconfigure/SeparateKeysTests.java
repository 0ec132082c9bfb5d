package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.internal.SelectedKeys;
import io.raftify.member.FreePorts;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.TransportSecurity;
import io.raftify.tls.BundleKeys;
import io.raftify.transport.grpc.GrpcMemberTransport;
import io.raftify.transport.grpc.TestAuthority;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A member whose store has one key to accept connections and another to dial. Its peer checks the extended key usage, as the JDK does. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class SeparateKeysTests {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SUBSTITUTE = "Outgoing connections present the certificate";

    @TempDir
    static Path directory;

    private static TestAuthority authority;
    private static KeyStore accepting;
    private static KeyStore dialing;
    private static KeyStore expired;
    private static KeyStore ofPeer;

    private final Map<String, PeerAddress> peers = Map.of(
            "n1", new PeerAddress("127.0.0.1", FreePorts.one()), "n2", new PeerAddress("127.0.0.1", FreePorts.one()));
    private final List<GrpcMemberTransport> members = new ArrayList<>();

    @BeforeAll
    static void issue() throws Exception {
        authority = new TestAuthority(directory, "members");
        accepting = authority.keyOf("CN=n1", "eku=serverAuth");
        dialing = authority.keyOf("CN=n1", "eku=clientAuth");
        expired = authority.keyValidFrom("CN=n1", "-10d", 2);
        ofPeer = authority.keyOf("CN=n2");
    }

    @AfterEach
    void close() {
        members.forEach(GrpcMemberTransport::close);
    }

    /** The JDK takes the first key in the order of a hash table, so each key has each place. */
    @ParameterizedTest
    @CsvSource({"a, b, c, d", "b, c, d, a", "c, d, a, b", "d, a, b, c"})
    void memberDialsWithAValidKeyOfItsOwnIfTheAliasOnlyAccepts(String alias, String dial, String foreign, String former)
            throws Exception {
        KeyStore store = TestAuthority.merge(Map.of(alias, accepting, dial, dialing, foreign, ofPeer, former, expired));

        assertConnectedBothWays(security("n1", store, alias));
    }

    @ParameterizedTest
    @CsvSource({"a, b,", "b, a,", "a, b, peer", "b, a, peer"})
    void memberWithoutAnAliasOfItsOwnTakesEachKeyForItsUsage(String accept, String dial, @Nullable String alias)
            throws Exception {
        KeyStore store = TestAuthority.merge(Map.of(accept, accepting, dial, dialing, "peer", ofPeer));

        assertConnectedBothWays(security("n1", store, alias));
    }

    @Test
    void memberKeepsTheAliasIfNoOtherKeyHasItsNodeId() throws Exception {
        KeyStore store = TestAuthority.merge(Map.of("accept", accepting, "peer", ofPeer));
        TransportSecurity security = security("n1", store, "accept");

        X509KeyManager keys = (X509KeyManager) security.keyManagers()[0];
        assertThat(keys.chooseClientAlias(new String[] {"EC"}, null, null)).isEqualTo("accept");

        GrpcMemberTransport member = start("n1", security);
        start("n2", security("n2", ofPeer, null));
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(member.connection("n2").lastError()).containsIgnoringCase("certificate"));
        assertThat(member.connected("n2")).isFalse();
    }

    @Test
    void aliasThatAllowsBothUsagesIsTheOnlyKey() throws Exception {
        KeyStore both = authority.keyOf("CN=n1", "eku=serverAuth,clientAuth");
        KeyStore store = TestAuthority.merge(Map.of("a", dialing, "b", both, "c", accepting));

        assertThat(certificatesInUse(security("n1", store, "b"))).containsExactly(certificateOf(both));
    }

    /** The warning of an expiry covers these certificates. */
    @Test
    void bothKeysAreInUse() throws Exception {
        KeyStore store = TestAuthority.merge(Map.of("a", accepting, "b", dialing, "c", ofPeer, "d", expired));

        assertThat(certificatesInUse(security("n1", store, "a")))
                .containsExactlyInAnyOrder(certificateOf(accepting), certificateOf(dialing));
    }

    @Test
    void memberLogsTheSubstituteOnce(CapturedOutput output) throws Exception {
        KeyStore store = TestAuthority.merge(Map.of("a", accepting, "b", dialing, "c", ofPeer));

        assertConnectedBothWays(security("n1", store, "a"));

        assertThat(output).containsOnlyOnce(SUBSTITUTE).contains(lineOfDialingKey());
    }

    @Test
    void clientLogsItsCertificateOnlyIfTheAliasNamesAnother(CapturedOutput output) throws Exception {
        KeyStore store = TestAuthority.merge(Map.of("a", accepting, "b", dialing));

        BundleKeys.ofClient(bundle(store, "b"));
        assertThat(output).doesNotContain(SUBSTITUTE);

        BundleKeys.ofClient(bundle(store, "a"));
        assertThat(output).containsOnlyOnce(lineOfDialingKey());
    }

    private static String lineOfDialingKey() throws Exception {
        String serial =
                ((X509Certificate) certificateOf(dialing)).getSerialNumber().toString(16);
        return SUBSTITUTE + " 'CN=n1' (serial number " + serial + "), because";
    }

    private void assertConnectedBothWays(TransportSecurity security) throws Exception {
        GrpcMemberTransport member = start("n1", security);
        GrpcMemberTransport peer = start("n2", security("n2", ofPeer, null));

        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(member.connected("n2")).as("%s", member.connection("n2")).isTrue();
            assertThat(peer.connected("n1")).as("%s", peer.connection("n1")).isTrue();
        });
    }

    private static List<Certificate> certificatesInUse(TransportSecurity security) {
        return SelectedKeys.chains((X509KeyManager) security.keyManagers()[0])
                .<Certificate>map(chain -> chain[0])
                .toList();
    }

    private static Certificate certificateOf(KeyStore key) throws Exception {
        return key.getCertificate("member");
    }

    private static TransportSecurity security(String nodeId, KeyStore keys, @Nullable String alias) throws Exception {
        return new BundleSecurity("members", new DefaultSslBundleRegistry("members", bundle(keys, alias)), nodeId);
    }

    private static SslBundle bundle(KeyStore keys, @Nullable String alias) throws Exception {
        return SslBundle.of(
                SslStoreBundle.of(keys, TestAuthority.PASSWORD, authority.trust()),
                SslBundleKey.of(TestAuthority.PASSWORD, alias));
    }

    private GrpcMemberTransport start(String nodeId, TransportSecurity security) {
        GrpcMemberTransport member = new GrpcMemberTransport(RaftNodeSettings.builder()
                .nodeId(nodeId)
                .dataDir(directory.resolve(nodeId))
                .peers(peers)
                .security(security)
                .build());
        members.add(member);
        member.start((peer, kind, payload, responder) -> responder.answer(payload));
        return member;
    }
}
