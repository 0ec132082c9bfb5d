package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.TestCluster;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.wire.KnownDisks;
import io.raftify.node.ClusterChange;
import io.raftify.transport.MemberTransport;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two removed members return with empty disks, and receive a snapshot in which they are a majority of the voters. */
@NullMarked
@Tag("slow")
class FormerVotersTests {

    private volatile boolean withholdsEntries;
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = TestCluster.of(3, directory).withEngines(this::engine);
        cluster.startAll();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theyElectNobodyUntilTheyHaveCaughtUp(boolean inTheTermOfTheSnapshot) throws Exception {
        TestCluster.Member remaining = inTheTermOfTheSnapshot ? cluster.leader() : cluster.follower();
        List<String> returning = cluster.names().stream()
                .filter(name -> !name.equals(remaining.name))
                .toList();
        // The second snapshot compacts the log.
        for (String line : List.of("one", "two")) {
            remaining.write(line);
            remaining.read();
            remaining.node.snapshot().get(1, TimeUnit.MINUTES);
        }
        for (String name : returning) {
            change(ClusterChange.remove(name));
            cluster.stop(name);
            cluster.wipe(name);
            await().atMost(TestCluster.DEADLINE)
                    .until(() -> !KnownDisks.parseFrom(remaining.store().record(DiskIdentity.RECORD))
                            .containsPeers(name));
        }
        remaining.write("three");

        withholdsEntries = true;
        List<TestCluster.Member> newcomers =
                returning.stream().map(cluster::start).toList();
        for (TestCluster.Member newcomer : newcomers) {
            change(ClusterChange.addLearner(newcomer.name, cluster.address(newcomer.name)));
        }
        await().atMost(TestCluster.DEADLINE)
                .until(() ->
                        newcomers.stream().allMatch(member -> member.status().appliedIndex() > 0));
        cluster.cut(remaining.name);
        withholdsEntries = false;

        await().during(TestCluster.ELECTION_TIMEOUT.multipliedBy(6))
                .atMost(TestCluster.DEADLINE)
                .failFast(() ->
                        newcomers.stream().anyMatch(member -> member.status().leading()))
                .until(() -> remaining.status().leading());

        cluster.heal();
        for (TestCluster.Member newcomer : newcomers) {
            assertThat(newcomer.read()).containsExactly("one", "two", "three");
        }
    }

    private void change(ClusterChange change) throws Exception {
        cluster.leader().node.change(change, TestCluster.DEADLINE).get(1, TimeUnit.MINUTES);
    }

    private Consensus engine(Consensus.Parts parts) {
        MemberTransport filtered = (MemberTransport) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MemberTransport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("call")
                            && arguments[1].equals(EngineFacts.APPEND)
                            && isWithheld((ByteString) arguments[2])) {
                        // The peer refuses a call of an unknown kind.
                        arguments[1] = Byte.MAX_VALUE;
                    }
                    return method.invoke(parts.transport(), arguments);
                });
        return JRaftNodeProvider.parts()
                .engines()
                .create(new Consensus.Parts(
                        parts.settings(), parts.store(), filtered, parts.snapshots(), parts.replica(), parts.rules()));
    }

    private boolean isWithheld(ByteString append) throws InvalidProtocolBufferException {
        return withholdsEntries && AppendEntriesRequest.parseFrom(append).getEntriesCount() > 0;
    }
}
