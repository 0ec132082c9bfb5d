package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.TestCluster;
import io.raftify.member.consensus.Consensus;
import io.raftify.node.ClusterChange;
import io.raftify.transport.MemberTransport;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An only voter adds a second voter, which is lost before it has the entry that makes it a voter. */
@NullMarked
@Tag("slow")
class SecondVoterTests {

    private final AtomicReference<Runnable> beforePromotionIsSent = new AtomicReference<>(() -> {});

    @Test
    void theFormerOnlyVoterLeadsAgainWhenTheSecondVoterReturns(@TempDir Path directory) throws Exception {
        try (TestCluster cluster =
                TestCluster.of(2, directory).withEngines(this::engine).startAll()) {
            TestCluster.Member first = cluster.leader();
            TestCluster.Member second = cluster.follower();
            first.node
                    .change(ClusterChange.demote(second.name), TestCluster.DEADLINE)
                    .get(1, TimeUnit.MINUTES);

            beforePromotionIsSent.set(() -> cluster.cut(second.name));
            var unused = first.node.change(ClusterChange.promote(second.name), TestCluster.DEADLINE);
            await().atMost(TestCluster.DEADLINE).until(() -> !first.status().leading());
            cluster.heal();

            await().atMost(TestCluster.DEADLINE).until(() -> first.status().leading());
            second.write("after the promotion");
            assertThat(first.read()).containsExactly("after the promotion");
        }
    }

    private Consensus engine(Consensus.Parts parts) {
        MemberTransport watched = (MemberTransport) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MemberTransport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("call")
                            && arguments[1].equals(EngineFacts.APPEND)
                            && addsSecondVoter((ByteString) arguments[2])) {
                        beforePromotionIsSent.getAndSet(() -> {}).run();
                    }
                    return method.invoke(parts.transport(), arguments);
                });
        return JRaftNodeProvider.parts()
                .engines()
                .create(new Consensus.Parts(
                        parts.settings(), parts.store(), watched, parts.snapshots(), parts.replica(), parts.rules()));
    }

    private static boolean addsSecondVoter(ByteString append) throws InvalidProtocolBufferException {
        return AppendEntriesRequest.parseFrom(append).getEntriesList().stream()
                .anyMatch(entry -> entry.getOldPeersCount() == 1 && entry.getPeersCount() == 2);
    }
}
