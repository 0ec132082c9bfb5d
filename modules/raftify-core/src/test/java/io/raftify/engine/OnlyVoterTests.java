package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.TestCluster;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.wire.KnownDisks;
import io.raftify.node.ClusterChange;
import io.raftify.node.Role;
import io.raftify.storage.TermAndVote;
import io.raftify.transport.MemberTransport;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The link between two members fails at an entry that begins or ends the time in which the first one is the only voter. */
@NullMarked
@Tag("slow")
class OnlyVoterTests {

    private final Map<String, Consensus> engines = new ConcurrentHashMap<>();
    private volatile Predicate<EntryMeta> cutsTheLink = entry -> false;
    private volatile boolean wasCut;

    private TestCluster cluster;
    private TestCluster.Member first;
    private TestCluster.Member second;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = TestCluster.of(2, directory).withEngines(this::engine);
        cluster.startAll();
        first = cluster.leader();
        second = cluster.follower();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void leadsAgainWhenTheVoterThatItWasAddingReturns() throws Exception {
        change(ClusterChange.demote(second.name));

        cutsTheLink = entry -> entry.getOldPeersCount() == 1 && entry.getPeersCount() == 2;
        var unused = first.node.change(ClusterChange.promote(second.name), TestCluster.DEADLINE);
        waitUntil(() -> wasCut && !first.status().leading());
        cluster.heal();

        waitUntil(() -> first.status().leading());
        second.write("after the promotion");
        assertThat(first.read()).containsExactly("after the promotion");
    }

    @Test
    void leadsAgainWithoutTheVoterThatItWasRemoving() {
        first.write("before the removal");
        long term = first.status().term();

        cutsTheLink = entry -> entry.getOldPeersCount() == 2 && entry.getPeersCount() == 1;
        var unused = first.node.change(ClusterChange.remove(second.name), TestCluster.DEADLINE);

        waitUntil(() -> wasCut && first.status().leading() && first.status().term() > term);
        first.write("after the removal");
        assertThat(first.read()).containsExactly("before the removal", "after the removal");
    }

    /** A removed member leads if it alone had stored its removal when the leader crashed. Here, the leader removes itself. */
    @Test
    void aRemovedLeaderDoesNotCountItselfAsTheOnlyVoter() {
        first.write("before the removal");

        cutsTheLink = entry -> entry.getOldPeersCount() == 0 && entry.getPeersCount() == 1;
        Objects.requireNonNull(engines.get(first.name)).change(first.name, ClusterChange.Part.NONE, refusal -> {});
        await().atMost(TestCluster.DEADLINE).pollInterval(Duration.ofMillis(1)).until(() -> wasCut);

        assertThatThrownBy(
                        () -> first.node.readIndex(TestCluster.ELECTION_TIMEOUT).join())
                .isInstanceOf(CompletionException.class);
    }

    @Test
    void aNewMemberWithTheNameOfAFormerOnlyVoterDoesNotLeadWithAnOldSnapshot() throws Exception {
        change(ClusterChange.demote(second.name));
        // The second snapshot compacts the log.
        for (String line : new String[] {"one", "two"}) {
            second.write(line);
            second.read();
            second.node.snapshot().get(1, TimeUnit.MINUTES);
        }
        change(ClusterChange.promote(second.name));
        change(ClusterChange.remove(first.name));
        second.write("three");
        cluster.stop(first.name);
        cluster.wipe(first.name);
        waitUntil(() -> !disksOf(second).containsPeers(first.name));

        cutsTheLink = entry -> true;
        TestCluster.Member newcomer = cluster.start(first.name);
        change(ClusterChange.addLearner(first.name, cluster.address(first.name)));

        waitUntil(() -> newcomer.status().role() == Role.FAILED
                || (newcomer.status().leading() && newcomer.status().caughtUp()));
        assertThat(newcomer.status().failure()).contains("elected itself");
        // A vote or an entry of its own would change what the member finds after a restart.
        assertThat(new TermAndVote(newcomer.store()).getVotedFor().isEmpty()).isTrue();

        cluster.stop(first.name);
        assertThatThrownBy(() -> cluster.start(first.name)).hasMessageContaining("elected itself");
    }

    @Test
    void aMemberThatJoinedEmptyLeadsAloneAfterItsTermHasRisen() throws Exception {
        first.write("before the removal");
        change(ClusterChange.remove(second.name));
        cluster.stop(second.name);
        cluster.wipe(second.name);
        waitUntil(() -> !disksOf(first).containsPeers(second.name));
        TestCluster.Member joined = cluster.start(second.name);
        waitUntil(() -> disksOf(joined).getNewcomer());
        change(ClusterChange.addLearner(joined.name, cluster.address(joined.name)));
        change(ClusterChange.promote(joined.name));
        change(ClusterChange.remove(first.name));
        cluster.stop(first.name);
        waitUntil(() -> !disksOf(joined).getNewcomer());

        // The same as a crash between its vote and its first entry.
        TermAndVote vote = new TermAndVote(joined.store());
        assertThat(vote.setTerm(vote.getTerm() + 1)).isTrue();
        cluster.stop(joined.name);

        TestCluster.Member restarted = cluster.start(joined.name);
        restarted.write("alone");
        assertThat(restarted.read()).containsExactly("before the removal", "alone");
    }

    private static KnownDisks disksOf(TestCluster.Member member) throws InvalidProtocolBufferException {
        byte[] record = member.store().record(DiskIdentity.RECORD);
        return record == null ? KnownDisks.getDefaultInstance() : KnownDisks.parseFrom(record);
    }

    private static void waitUntil(Callable<Boolean> condition) {
        await().atMost(TestCluster.DEADLINE).until(condition);
    }

    private void change(ClusterChange change) throws Exception {
        cluster.leader().node.change(change, TestCluster.DEADLINE).get(1, TimeUnit.MINUTES);
    }

    private Consensus engine(Consensus.Parts parts) {
        MemberTransport watched = (MemberTransport) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MemberTransport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("call") && arguments[1].equals(EngineFacts.APPEND)) {
                        beforeAppend((ByteString) arguments[2]);
                    }
                    return method.invoke(parts.transport(), arguments);
                });
        Consensus engine = JRaftNodeProvider.parts()
                .engines()
                .create(new Consensus.Parts(
                        parts.settings(), parts.store(), watched, parts.snapshots(), parts.replica(), parts.rules()));
        engines.put(parts.settings().nodeId(), engine);
        return engine;
    }

    private void beforeAppend(ByteString append) throws InvalidProtocolBufferException {
        if (!wasCut
                && AppendEntriesRequest.parseFrom(append).getEntriesList().stream()
                        .anyMatch(cutsTheLink)) {
            cluster.cut(second.name);
            wasCut = true;
        }
    }
}
