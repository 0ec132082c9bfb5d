package io.raftify.engine;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.SlowToRestore;
import io.raftify.member.TestCluster;
import io.raftify.member.peers.ReplicationWatch;
import io.raftify.node.ClusterChange;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that is behind the compacted log catches up, although its replication is disturbed. */
@Tag("slow")
@Timeout(180)
class CatchUpTests {

    @TempDir
    Path directory;

    private final LoggedWarnings stalls = new LoggedWarnings(ReplicationWatch.class);
    private final AtomicInteger restores = new AtomicInteger();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private TestCluster cluster;
    private TestCluster.Member leader;
    private TestCluster.Member third;
    private String behind;

    @BeforeEach
    void stopAFollower() {
        cluster = TestCluster.of(
                        3, directory, settings -> settings.electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT))
                .startAll();
        behind = cluster.follower().name;
        cluster.stop(behind);
        leader = cluster.leader();
        third = cluster.follower();
    }

    @AfterEach
    void close() {
        released.complete(true);
        cluster.close();
        stalls.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void theNextLeaderHasAnOlderSnapshotThanTheOneBeingLoaded(int snapshotsOfThird) throws Exception {
        for (int i = 0; i < 3; i++) {
            writeAndSnapshot(leader, "line " + i);
            if (i < snapshotsOfThird) {
                third.read();
                third.node.snapshot().get();
            }
        }
        cluster.wipe(behind);
        TestCluster.Member member = cluster.withStateMachines(
                        each -> new SlowToRestore(each.ledger, restores, released))
                .start(behind);
        await().atMost(DEADLINE).until(() -> restores.get() == 1);

        leader.node.change(ClusterChange.lead(third.name), DEADLINE).get();
        long appends = third.transport().calls(EngineFacts.APPEND);
        await().atMost(DEADLINE).until(() -> third.transport().calls(EngineFacts.APPEND) > appends + 6);
        released.complete(true);

        await().atMost(DEADLINE).until(() -> member.status().caughtUp());
        cluster.stop(leader.name);
        assertThat(member.write("needs this member")).isEqualTo(4);
        assertThat(stalls.lines()).isEmpty();

        cluster.stop(behind);
        assertThat(cluster.start(behind).read()).containsExactly("line 0", "line 1", "line 2", "needs this member");
    }

    @Test
    void aProbeIsRejectedAfterATransferHasBegun() throws Exception {
        writeAndSnapshot(leader, "first");
        third.write("second");
        leader.node.change(ClusterChange.lead(third.name), DEADLINE).get();
        CompletableFuture<Boolean> compacted = new CompletableFuture<>();
        AtomicInteger probes = new AtomicInteger();
        AtomicBoolean heartbeatHeld = new AtomicBoolean();
        cluster.withEngines(parts -> new JRaftConsensus(parts, (node, request, done) -> {
            Message answer = node.handleAppendEntriesRequest(request, done);
            if (answer instanceof AppendEntriesResponse response && !response.getSuccess()) {
                // A rejected heartbeat starts a second probe, which finds the log compacted and starts the transfer.
                var unused = (request.hasData() ? released : compacted).thenRun(() -> done.sendResponse(answer));
                probes.addAndGet(request.hasData() ? 1 : 0);
                heartbeatHeld.compareAndSet(false, !request.hasData());
                return null;
            }
            return answer;
        }));
        third.transport().lose(behind, kind -> kind == EngineFacts.INSTALL_SNAPSHOT);
        cluster.start(behind);
        await().atMost(DEADLINE).until(() -> probes.get() > 0 && heartbeatHeld.get());

        writeAndSnapshot(third, "third");
        third.node.snapshot().get(); // A second snapshot at the same index compacts the log.
        compacted.complete(true);
        await().atMost(DEADLINE).until(() -> third.transport().calls(EngineFacts.INSTALL_SNAPSHOT) > 0);
        third.transport().heal(behind);
        released.complete(true);

        cluster.awaitAgreement("first", "second", "third");
        assertThat(stalls.lines()).isEmpty();
    }

    @Test
    void aSnapshotOlderThanTheStateIsNotInstalled() throws Exception {
        AtomicBoolean answersLost = new AtomicBoolean();
        TestCluster.Member member = cluster.withEngines(parts ->
                        new JRaftConsensus(parts, (node, request, done) -> append(node, request, done, answersLost)))
                .start(behind);
        leader.write("first");
        cluster.awaitAgreement("first");

        answersLost.set(true);
        writeAndSnapshot(leader, "second");
        leader.node.snapshot().get();
        leader.write("third");
        leader.write("fourth");
        await().atMost(DEADLINE).until(() -> member.ledger.lines().contains("third"));
        long offers = leader.transport().calls(EngineFacts.INSTALL_SNAPSHOT);
        answersLost.set(false);

        cluster.awaitAgreement("fourth");
        assertThat(leader.transport().calls(EngineFacts.INSTALL_SNAPSHOT)).isGreaterThan(offers);
        assertThat(member.transport().calls(EngineFacts.GET_FILE)).isZero();
        assertThat(stalls.lines()).isEmpty();
    }

    private static Message append(
            NodeImpl node, AppendEntriesRequest request, RpcRequestClosure done, AtomicBoolean answersLost) {
        if (!answersLost.get() || request.getEntriesCount() == 0) {
            return node.handleAppendEntriesRequest(request, done);
        }
        node.handleAppendEntriesRequest(request, new RpcRequestClosure(done.getRpcCtx()) {
            @Override
            public void sendResponse(Message lost) {}
        });
        return null;
    }

    @Test
    void theLeaderWarnsOfAStalledPeerAndRestartsItsReplication() throws Exception {
        for (int i = 0; i < 3; i++) {
            writeAndSnapshot(leader, "line " + i);
        }
        // The engine waits five minutes for the answer to a lost offer.
        AtomicBoolean losing = new AtomicBoolean(true);
        leader.transport().lose(behind, kind -> kind == EngineFacts.INSTALL_SNAPSHOT && losing.get());
        cluster.start(behind);

        await().atMost(DEADLINE).until(() -> leader.node.warnings().containsKey("peerStalled"));
        assertThat(leader.node.warnings().get("peerStalled")).contains(behind, "no progress");
        assertThat(stalls.lines()).hasSize(1);
        assertThat(third.node.warnings()).isEmpty();
        losing.set(false);

        await().atMost(DEADLINE.multipliedBy(2))
                .until(() -> cluster.member(behind).status().caughtUp());
        cluster.awaitAgreement("line 2");
        await().atMost(DEADLINE).until(() -> leader.node.warnings().isEmpty());
    }

    private static void writeAndSnapshot(TestCluster.Member member, String line) throws Exception {
        member.write(line);
        member.node.snapshot().get();
    }
}
