package io.raftify.member.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftify.member.FreePorts;
import io.raftify.member.Ledger;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.MemberParts;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.wire.KnownDisks;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Role;
import io.raftify.storage.MemberStore;
import io.raftify.transport.MemberTransport;
import io.raftify.transport.grpc.GrpcMemberTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster grows from n1, which lists only itself and then loses its disk. */
@NullMarked
@Tag("extended")
class FounderGuardTests {
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(3);
    private final Map<Integer, RaftNode> nodes = new HashMap<>();
    private final Map<Integer, Ledger> ledgers = new HashMap<>();

    @AfterEach
    void stopAll() {
        nodes.values().forEach(RaftNode::close);
    }

    private RaftNodeSettings settings(int number, int... listed) {
        RaftNodeSettings.Builder settings = RaftNodeSettings.builder()
                .nodeId("n" + number)
                .dataDir(directory.resolve("n" + number))
                .join(number > 1);
        for (int peer : listed) {
            settings.peer("n" + peer, new PeerAddress("127.0.0.1", ports.get(peer - 1)));
        }
        return settings.build();
    }

    private RaftNode start(int number, int... listed) {
        ledgers.put(number, new Ledger());
        RaftNode node = RaftNode.create(settings(number, listed), ledgers.get(number));
        nodes.put(number, node);
        node.start();
        return node;
    }

    private static void write(RaftNode node, String line) {
        node.propose(line.getBytes(UTF_8), DEADLINE).join();
    }

    private void grow() {
        write(start(1, 1), "original");
        start(2, 1, 2);
        start(3, 1, 3);
        await().atMost(DEADLINE)
                .until(() -> nodes.values().stream()
                        .allMatch(node -> node.status().caughtUp()
                                && node.status().role() != Role.LEARNER
                                && node.status().peers().stream()
                                                .filter(peer -> peer.voter() && peer.role() != null)
                                                .count()
                                        == 2));
    }

    private void wipeFounder() throws IOException {
        nodes.get(1).close();
        FileUtils.deleteDirectory(directory.resolve("n1").toFile());
    }

    /** On a stalled machine the callers may miss the short wait at startup, and the member stops later instead. */
    private void assertEmptyFounderIsRejected() {
        await().atMost(DEADLINE).untilAsserted(() -> {
            wipeFounder();
            assertThatThrownBy(() -> start(1, 1))
                    .isInstanceOf(InvalidSettingException.class)
                    .hasMessageContainingAll("would create a second cluster", "raftify.cluster.peers");
        });
    }

    @Test
    void emptyFounderIsRejectedAndReturnsOnceItListsTheOthers() {
        grow();
        assertEmptyFounderIsRejected();
        write(nodes.get(2), "meanwhile");

        RaftNode founder = start(1, 1, 2, 3);
        await().atMost(DEADLINE).until(() -> founder.status().caughtUp());
        assertThat(ledgers.get(1).lines()).containsExactly("original", "meanwhile");
    }

    @Tag("slow")
    @Test
    void founderWithItsDiskIsWarnedAndRestartsNormally() {
        try (LoggedWarnings logged = new LoggedWarnings(FounderGuard.class)) {
            grow();
            await().atMost(DEADLINE).until(() -> !logged.lines().isEmpty());
            assertThat(logged.lines()).singleElement().asString().contains("n1 names none of the other voters");
        }
        nodes.get(1).close();
        write(start(1, 1), "restarted");
        assertThat(nodes.get(1).status().failure()).isNull();
    }

    @Tag("slow")
    @Test
    void secondClusterStopsWhenTheOthersReturnAndKeepsItsData() throws IOException {
        grow();
        stopAll();
        wipeFounder();
        RaftNode founder = start(1, 1);
        write(founder, "second");

        start(2, 1, 2);
        await().atMost(DEADLINE).until(() -> founder.status().role() == Role.FAILED);
        assertThat(founder.status().failure()).contains("created a second cluster", "n2");
        assertThatThrownBy(() -> write(founder, "more")).hasCauseInstanceOf(NodeStoppedException.class);
        await().atMost(DEADLINE).untilAsserted(() -> {
            nodes.get(1).close();
            assertThatThrownBy(() -> start(1, 1, 2, 3)).hasMessageContaining("created a second cluster");
        });

        stopAll();
        write(start(1, 1), "kept");
        assertThat(ledgers.get(1).lines()).containsExactly("second", "kept");
    }

    @Tag("slow")
    @Test
    void clusterRecoveredFromABackupIsNotStoppedByOldMembers() throws IOException {
        grow();
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        nodes.get(1).snapshot().join();
        nodes.get(1).backUp(backup);
        wipeFounder();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(backup.toByteArray()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                FileUtils.writeByteArrayToFile(
                        directory.resolve("n1").resolve(entry.getName()).toFile(), zip.readAllBytes());
            }
        }
        start(1, 1).recover().join();
        write(nodes.get(1), "recovered");
        nodes.get(1).close();

        RaftNode recovered = start(1, 1);
        await().during(Duration.ofSeconds(2))
                .atMost(DEADLINE)
                .until(() -> recovered.status().leading());
        write(recovered, "later");
        assertThat(ledgers.get(1).lines()).containsExactly("original", "recovered", "later");
    }

    @Test
    void callerThatKnowsAnotherDiskRejectsTheStartAndIsRemembered() {
        start(1, 1).close();
        try (MemberTransport caller = new GrpcMemberTransport(settings(2, 1, 2))) {
            caller.start(new MemberTransport.InboundHandler() {
                @Override
                public void receive(String peer, int kind, ByteString payload, MemberTransport.Responder responder) {
                    responder.refuse("not expected");
                }

                @Override
                public String knownDisk(String peer) {
                    return "its former disk";
                }
            });
            assertEmptyFounderIsRejected();
        }
        assertThatThrownBy(() -> start(1, 1)).hasMessageContaining("would create a second cluster");
    }

    @Tag("slow")
    @Test
    void memberThatWaitsToJoinDoesNotPreventFounding() {
        RaftNode joiner = start(2, 1, 2);
        write(start(1, 1), "first");
        await().atMost(DEADLINE).until(() -> joiner.status().caughtUp());
        assertThat(nodes.get(1).status().failure()).isNull();
    }

    @Test
    void founderThatHasOnlyTheBeginningOfTheLogDoesNotLead() {
        write(start(1, 1), "before the cluster grew");
        stopAll();
        try (MemberStore store = MemberParts.openStore(settings(1, 1))) {
            KnownDisks interrupted = KnownDisks.newBuilder()
                    .setCluster("original")
                    .setRecovery(KnownDisks.Recovery.CATCHING_UP)
                    .build();
            store.keep(DiskIdentity.RECORD, interrupted.toByteArray());
        }
        assertThatThrownBy(() -> write(start(1, 1, 2, 3), "alone")).hasMessageContaining("elected itself");
    }
}
