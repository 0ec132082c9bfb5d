package io.raftify.transport.grpc;

import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.TransportSecurity;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import io.raftify.transport.TestMembers;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The names and keys with which members connect to each other. */
@NullMarked
@Tag("extended")
class DialingTests extends MembersTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"shop_app_2", "app.2.7xk3"})
    void hostNeedNotBeValidInAUri(String host) {
        member("n2", TestMembers.ECHO);
        peers.computeIfPresent("n2", (id, address) -> new PeerAddress(host, address.port()));

        GrpcMemberTransport first =
                withLookup(name -> new InetAddress[] {InetAddress.getByAddress(name, new byte[] {127, 0, 0, 1})});

        TestMembers.awaitConnected(first, "n2");
    }

    @Test
    void unexpectedFailureIsReportedAndRetried() {
        member("n2", TestMembers.ECHO);
        peers.computeIfPresent("n2", (id, address) -> new PeerAddress("second", address.port()));
        AtomicBoolean failing = new AtomicBoolean(true);

        GrpcMemberTransport first = withLookup(name -> {
            if (name.equals("second") && failing.get()) {
                throw new IllegalStateException("injected");
            }
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        });

        awaitError(first, "n2", "injected");
        failing.set(false);
        TestMembers.awaitConnected(first, "n2");
    }

    @Test
    void memberFindsItsKeyInAStoreWithAllKeys() throws Exception {
        TransportSecurity shared = new TestAuthority(directory, "members").members("n1", "n2");

        TestMembers.awaitAllConnected(Map.of(
                "n1", member(TestMembers.settings("n1", peers).security(shared), TestMembers.ECHO),
                "n2", member(TestMembers.settings("n2", peers).security(shared), TestMembers.ECHO)));
    }

    @Test
    @Tag("slow")
    void algorithmsThatTlsDisablesAreRefusedInAChain() throws Exception {
        Path rules = Files.writeString(
                directory.resolve("java.security"), "jdk.tls.disabledAlgorithms=SHA256withRSA, SHA384withRSA\n");
        List<String> options = QuickStart.options("-Djava.security.properties=" + rules);

        Processes.run(Processes.java(options, DialingTests.class, List.of(directory)), Duration.ofMinutes(3))
                .successfully();
    }

    /** Only the signature algorithm of the authority is disabled, so the handshake itself does not use it. */
    public static void main(String[] arguments) throws Exception {
        TestAuthority weak = new TestAuthority(Path.of(arguments[0]), "weak", "+0d", 2, "RSA");
        Map<String, PeerAddress> peers = TestMembers.addresses("n1", "n2");
        RaftNodeSettings one =
                TestMembers.settings("n1", peers).security(weak.member("CN=n1")).build();
        RaftNodeSettings two =
                TestMembers.settings("n2", peers).security(weak.member("CN=n2")).build();
        try (GrpcMemberTransport first = TestMembers.started(one, TestMembers.ECHO);
                GrpcMemberTransport second = TestMembers.started(two, TestMembers.ECHO)) {
            awaitError(first, "n2", "is not trusted", "constraints");
            awaitError(second, "n1", "is not trusted", "constraints");
        }
    }

    private GrpcMemberTransport withLookup(Addresses.HostLookup lookup) {
        RaftNodeSettings settings = TestMembers.settings("n1", peers).build();
        return start(
                new GrpcMemberTransport(settings, TransportLimits.forFramesOf(settings.maxFrameSize()), lookup),
                TestMembers.ECHO);
    }
}
