package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.fuzz.Fuzz;
import io.raftify.member.FreePorts;
import io.raftify.member.Ledger;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.TestCluster;
import io.raftify.member.common.MemberCall;
import io.raftify.member.wire.MemberQuery;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.CommittedCommand;
import io.raftify.node.PeerAddress;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StorageType;
import io.raftify.node.StoredSnapshot;
import io.raftify.seam.Referee;
import io.raftify.transport.MemberTransport;
import io.raftify.transport.grpc.GrpcMemberTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@NullMarked
class IncompatiblePeersTests {
    /** A query of preview 1: a disk id of 16 bytes, and no address. */
    private static final String OLD_QUERY = "0a10f81d4fae7dec41d0a76500a0c91e6bf6";

    /** With the fields that preview 2 sends. */
    private static final ByteString QUERY = MemberQuery.newBuilder()
            .setDiskId("f81d4fae-7dec-41d0-a765-00a0c91e6bf6")
            .setAddress("127.0.0.1:1")
            .build()
            .toByteString();

    private final List<Integer> ports = FreePorts.find(2);

    private RaftNodeSettings settings(String nodeId) {
        return RaftNodeSettings.builder()
                .nodeId(nodeId)
                .storageType(StorageType.MEMORY)
                .peer("n1", new PeerAddress("127.0.0.1", ports.get(0)))
                .peer("n2", new PeerAddress("127.0.0.1", ports.get(1)))
                .build();
    }

    private static String call(MemberTransport from, int kind, ByteString payload) {
        CompletableFuture<String> result = new CompletableFuture<>();
        from.call(
                "n1",
                kind,
                payload,
                TestCluster.DEADLINE,
                (answer, failure) -> result.complete(failure == null ? "answered" : failure.message()));
        return result.join();
    }

    /** The query of a member without a disk can be empty. */
    @ParameterizedTest
    @ValueSource(strings = {OLD_QUERY, ""})
    void peerIsRejectedUntilItWasMigrated(String oldQuery) {
        try (LoggedWarnings logged = new LoggedWarnings(IncompatiblePeers.class);
                RaftNode member = RaftNode.create(settings("n1"), new Ledger());
                MemberTransport peer = new GrpcMemberTransport(settings("n2"))) {
            member.start();
            peer.start((from, kind, payload, responder) -> responder.refuse("the query could not be read"));
            await().atMost(TestCluster.DEADLINE).until(() -> peer.connected("n1"));

            assertThat(call(peer, MemberCall.REPORT, ByteString.fromHex(oldQuery)))
                    .contains("preview 1");
            for (int kind = 1; kind <= MemberCall.CHANGE; kind++) {
                assertThat(call(peer, kind, ByteString.EMPTY)).contains("preview 1");
            }
            assertThat(logged.lines()).singleElement().asString().contains("n2 runs", "raftify migrate OLD NEW");
            assertThat(member.status().peers().get(0).lastError()).contains("raftify migrate OLD NEW");

            assertThat(call(peer, MemberCall.REPORT, QUERY)).isEqualTo("answered");
            assertThat(call(peer, MemberCall.PROPOSE, ByteString.EMPTY)).isEqualTo("answered");
        }
    }

    @Test
    void peerOfPreview3IsRefusedByItsReport() {
        IncompatiblePeers peers = new IncompatiblePeers("n1", Referee.NONE, cluster -> false);

        assertThat(peers.reported("n2", MemberReport.getDefaultInstance())).isFalse();
        assertThat(peers.queried("n2", QUERY)).isNull();
        assertThat(peers.refusal("n2")).contains("n2 runs raftify preview 2 or 3", "preview 11");

        assertThat(peers.reported(
                        "n2", MemberReport.newBuilder().setDiverged(false).build()))
                .isTrue();
        assertThat(peers.refusal("n2")).isNull();
    }

    @Test
    void pausedClusterRefusesOnlyThePeersOfPreview11ThatWouldTakePartInIt() {
        IncompatiblePeers peers = new IncompatiblePeers("n1", Referee.NONE, cluster -> !cluster.equals("replaced"));
        MemberQuery.Builder query = MemberQuery.newBuilder().setAddress("127.0.0.1:7400");

        assertThat(peers.queried("n2", query.build().toByteString())).contains("paused", "raftify resume");
        assertThat(peers.queried("n3", query.setCluster("replaced").build().toByteString()))
                .isNull();
        assertThat(peers.queried(
                        "n2",
                        query.clearCluster()
                                .setRelease(IncompatiblePeers.RELEASE)
                                .build()
                                .toByteString()))
                .isNull();
        assertThat(peers.reported(
                        "n4", MemberReport.newBuilder().setDiverged(false).build()))
                .isFalse();
    }

    @Test
    void queriesAndReportsNameTheRelease() throws InvalidProtocolBufferException {
        CompletableFuture<ByteString> query = new CompletableFuture<>();
        CompletableFuture<ByteString> report = new CompletableFuture<>();
        try (RaftNode member = RaftNode.create(settings("n1"), new Ledger());
                MemberTransport peer = new GrpcMemberTransport(settings("n2"))) {
            member.start();
            peer.start((from, kind, payload, responder) -> {
                if (kind == MemberCall.REPORT) {
                    query.complete(payload);
                }
                responder.refuse("it only listens");
            });
            await().atMost(TestCluster.DEADLINE).until(() -> query.isDone() && peer.connected("n1"));
            peer.call(
                    "n1", MemberCall.REPORT, QUERY, TestCluster.DEADLINE, (answer, failure) -> report.complete(answer));

            assertThat(MemberQuery.parseFrom(query.join()).getRelease()).isEqualTo(IncompatiblePeers.RELEASE);
            assertThat(MemberReport.parseFrom(report.join()).getRelease()).isEqualTo(IncompatiblePeers.RELEASE);
        }
    }

    @Test
    @Tag("slow")
    void memberThatRefusesItsPeersSharesNoEntryUntilTheyAreMended(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            cluster.withStateMachines(member -> judging(member.ledger, "old", false))
                    .startAll();
            cluster.leader().write("before");
            cluster.awaitAgreement("before");
            cluster.stop("n1");

            TestCluster.Member strict = cluster.withStateMachines(member -> judging(member.ledger, "new", true))
                    .start("n1");
            await().atMost(TestCluster.DEADLINE)
                    .untilAsserted(() -> assertThat(strict.status().peers())
                            .allSatisfy(peer -> assertThat(peer.lastError()).isEqualTo(peer.nodeId() + " is too old")));
            cluster.member("n2").write("beside");
            assertThat(strict.logged()).noneMatch(entry -> entry.contains("beside"));
            assertThat(strict.status().leaderId()).isNull();
            assertThatThrownBy(() -> strict.node.recover().join())
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContaining("is too old");

            cluster.withStateMachines(member -> judging(member.ledger, "new", false));
            for (String name : List.of("n2", "n3")) {
                cluster.stop(name);
                cluster.start(name);
            }
            strict.write("after");
            cluster.awaitAgreement("before", "beside", "after");
        }
    }

    /** A ledger whose referee reports a text, and can refuse the peers that report another one. */
    private static StateMachine judging(Ledger ledger, String text, boolean refuses) {
        byte[] own = text.getBytes(StandardCharsets.UTF_8);
        Referee referee = new Referee() {
            @Override
            public byte[] report() {
                return own;
            }

            @Override
            public @Nullable String refusalOf(byte[] report) {
                return refuses && !Arrays.equals(own, report) ? "is too old" : null;
            }
        };
        return new StateMachine() {
            @Override
            public byte[] apply(CommittedCommand command) {
                return ledger.apply(command);
            }

            @Override
            public StateSnapshot snapshot() {
                return ledger.snapshot();
            }

            @Override
            public void restore(StoredSnapshot snapshot) throws IOException {
                ledger.restore(snapshot);
            }

            @Override
            public Standby standby() {
                return referee;
            }
        };
    }

    @Tag("slow")
    @Test
    void noQueryBreaksTheCheckOrHasALastingEffect() {
        IncompatiblePeers peers = new IncompatiblePeers("n1", Referee.NONE, cluster -> false);
        Logger logger = (Logger) LoggerFactory.getLogger(IncompatiblePeers.class);
        logger.setLevel(Level.OFF);
        try {
            Fuzz.target("old-queries", ByteString.fromHex(OLD_QUERY).toByteArray())
                    .allocating(64, 2 << 20)
                    .run(bytes -> {
                        peers.queried("n2", ByteString.copyFrom(bytes));
                        peers.queried("n2", QUERY);
                        assertThat(peers.refusal("n2")).isNull();
                    });
        } finally {
            logger.setLevel(null);
        }
    }
}
