package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.engine.EngineFacts;
import io.raftify.member.TestCluster;
import io.raftify.member.UnreliableStore;
import io.raftify.member.wire.EngineAnswer;
import io.raftify.node.ReadUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads that do not pass through the threads of the engine. */
@Tag("extended")
@Timeout(120)
class DirectReadsTests {

    private static final Duration DEADLINE = TestCluster.DEADLINE;

    @Test
    void theLeaderAnswersLeaseReadsWithinTheCall(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("first");
            long written = cluster.leader().node.readIndex(DEADLINE).join();
            // Another thread could complete one read in time by chance, but not so many in a row.
            await().atMost(DEADLINE).untilAsserted(() -> {
                TestCluster.Member leader = cluster.leader();
                for (int i = 0; i < 200; i++) {
                    CompletableFuture<Long> read = leader.node.leaseReadIndex(DEADLINE);
                    assertThat(read.getNow(-1L)).isGreaterThanOrEqualTo(written);
                }
            });
        }
    }

    /** The engine holds its lock while it stores a term. */
    @Test
    void aMemberWhoseDiskHangsWhileItStoresATermBlocksNeitherCallersNorConnections(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster =
                TestCluster.of(3, directory).withStores(UnreliableStore::new).startAll()) {
            cluster.leader().write("first");
            TestCluster.Member hung = cluster.leader();
            TestCluster.Member peer = cluster.running().stream()
                    .filter(member -> member != hung)
                    .findFirst()
                    .orElseThrow();
            long term = hung.status().term();
            UnreliableStore store = (UnreliableStore) hung.store();
            UnreliableStore.Stall stall = store.stallNextMeta();
            try {
                CompletableFuture<AppendEntriesResponse> unused = append(peer, hung, "group-1", term + 100);
                stall.awaitReached();

                Duration brief = Duration.ofMillis(100);
                for (CompletableFuture<Long> read :
                        List.of(hung.node.readIndex(brief), hung.node.leaseReadIndex(brief))) {
                    // It succeeds only if another member has become the leader meanwhile.
                    assertThat(read.handle(
                                    (index, failure) -> failure == null || failure instanceof ReadUnavailableException))
                            .succeedsWithin(DEADLINE)
                            .isEqualTo(true);
                }
                // On the stream on which the append is still unanswered.
                AppendEntriesResponse probed =
                        append(peer, hung, "term probe", term + 100).get();
                assertThat(probed.getSuccess()).as("the term is not stored yet").isFalse();
            } finally {
                store.heal();
            }
        }
    }

    /** Members of preview 3 do not know the mark of a probe. */
    @Test
    void aProbeConfirmsOnlyTheCurrentTermWithOrWithoutTheEngine(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("first");
            await().atMost(DEADLINE).ignoreExceptions().untilAsserted(() -> {
                TestCluster.Member leader = cluster.leader();
                TestCluster.Member follower = cluster.follower();
                long term = leader.status().term();
                assertThat(leader.status().leading()).isTrue();
                for (String group : List.of("term probe", "group-1")) {
                    assertThat(append(leader, follower, group, term - 1).get().getSuccess())
                            .isFalse();
                    assertThat(append(leader, follower, group, term).get().getSuccess())
                            .isTrue();
                }
            });
        }
    }

    private static CompletableFuture<AppendEntriesResponse> append(
            TestCluster.Member from, TestCluster.Member to, String group, long term) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId(group)
                .setServerId(from.name + ":1")
                .setPeerId(to.name + ":1")
                .setTerm(term)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .build();
        CompletableFuture<AppendEntriesResponse> response = new CompletableFuture<>();
        from.transport().call(to.name, EngineFacts.APPEND, request.toByteString(), DEADLINE, (answer, failure) -> {
            if (answer == null) {
                response.completeExceptionally(new IllegalStateException(String.valueOf(failure)));
                return;
            }
            try {
                response.complete(AppendEntriesResponse.parseFrom(
                        EngineAnswer.parseFrom(answer).getMessage()));
            } catch (InvalidProtocolBufferException unreadable) {
                response.completeExceptionally(unreadable);
            }
        });
        return response;
    }
}
