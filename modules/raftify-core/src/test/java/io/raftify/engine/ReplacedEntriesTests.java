package io.raftify.engine;

import static io.raftify.member.TestCluster.DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import io.raftify.member.ConnectedTransport;
import io.raftify.member.MemberParts;
import io.raftify.member.UnreliableStore;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.Replica;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.transport.MemberTransport;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member has stored entries of term 3 that were never committed, as a former leader has. The leader of term 4 replaces them by entries of
 * term 2, as in figure 8 of the Raft paper. Meanwhile the member's disk hangs, so its store still has the replaced entries.
 */
@NullMarked
@Tag("extended")
class ReplacedEntriesTests {

    private record Line(long term, String text) {}

    private final List<String> applied = new CopyOnWriteArrayList<>();
    private UnreliableStore store;
    private JRaftConsensus engine;

    @BeforeEach
    void start(@TempDir Path directory) {
        RaftNodeSettings.Builder builder = RaftNodeSettings.builder()
                .nodeId("n1")
                .clusterName("replaced")
                .dataDir(directory)
                .electionTimeout(Duration.ofMinutes(1));
        for (int member = 1; member <= 3; member++) {
            builder.peer("n" + member, new PeerAddress("127.0.0.1", member));
        }
        RaftNodeSettings settings = builder.build();
        store = new UnreliableStore(MemberParts.openStore(settings));
        engine = new JRaftConsensus(new Consensus.Parts(
                settings, store, new Silent(), directory.resolve("snapshots"), new Recording(), new OpenRules()));
        engine.start();
    }

    @AfterEach
    void stop() {
        store.heal();
        assertThat(engine.stop()).isTrue();
        store.close();
    }

    @Test
    void replacedEntryIsNeitherAppliedNorReadWhileTheDiskHangs() {
        append("n2", 3, 0, 0, 0, new Line(1, "common"), new Line(3, "replaced"), new Line(3, "replaced too"));
        await().atMost(DEADLINE).until(() -> engine.storedIndex() == 3);
        append("n3", 4, 1, 1, 1);
        await().atMost(DEADLINE).until(() -> engine.storedTerm() == 4 && applied.size() == 1);
        store.hang();

        append("n3", 4, 1, 1, 1, new Line(2, "kept"), new Line(4, "new"));
        append("n3", 4, 3, 4, 3);
        await().atMost(DEADLINE).until(() -> engine.latestCommitIndex() == 3);

        // A paused member reads its entries in this way when it continues.
        await().during(Duration.ofMillis(500)).atMost(DEADLINE).untilAsserted(() -> {
            engine.look();
            assertThat(text(Objects.requireNonNull(engine.givenEntry(2)).bytes()))
                    .isEqualTo("kept");
        });
        store.heal();
        await().atMost(DEADLINE).untilAsserted(() -> {
            engine.look();
            assertThat(applied).containsExactly("common", "kept", "new");
        });
    }

    private void append(String leader, long term, long previous, long previousTerm, long committed, Line... lines) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setGroupId("replaced")
                .setServerId(EngineNames.peerId(leader).toString())
                .setPeerId(EngineNames.peerId("n1").toString())
                .setTerm(term)
                .setPrevLogIndex(previous)
                .setPrevLogTerm(previousTerm)
                .setCommittedIndex(committed);
        for (Line line : lines) {
            ByteString data = ByteString.copyFromUtf8(line.text());
            request.setData(request.getData().concat(data))
                    .addEntries(EntryMeta.newBuilder()
                            .setTerm(line.term())
                            .setType(EntryType.ENTRY_TYPE_DATA)
                            .setDataLen(data.size()));
        }
        engine.receive(leader, MessageKind.APPEND.number(), request.build().toByteString(), new Unread());
    }

    private static String text(ByteBuffer entry) {
        return UTF_8.decode(entry).toString();
    }

    private final class Recording implements Replica {

        @Override
        public void apply(long index, long term, ByteBuffer entry, @Nullable Consumer<Outcome> ended) {
            applied.add(text(entry));
        }

        @Override
        public SnapshotWriter snapshotWriter() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(long index, Path file) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void leaderChanged(long term, @Nullable String leaderId) {}

        @Override
        public void failed(String reason) {
            applied.add("failed: " + reason);
        }
    }

    private static final class Silent extends ConnectedTransport {

        @Override
        public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {}
    }

    private static final class Unread implements MemberTransport.Responder {

        @Override
        public void answer(ByteString payload) {}

        @Override
        public void refuse(String reason) {}
    }
}
