package io.raftify.member.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.engine.JRaftNodeProvider;
import io.raftify.member.TestCluster;
import io.raftify.member.consensus.Consensus;
import io.raftify.node.ClusterChange;
import io.raftify.node.ClusterChange.Part;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The engine changes a role by removing the member and adding it again. The leader, which has the request, fails in between. */
@Tag("slow")
@Timeout(180)
class InterruptedRoleChangeTests {

    @TempDir
    Path directory;

    private final AtomicBoolean interruptNext = new AtomicBoolean();
    private final CompletableFuture<Boolean> halfDone = new CompletableFuture<>();

    @Test
    void theNextLeaderFinishesADemotion() throws Exception {
        try (TestCluster cluster = start()) {
            TestCluster.Member target = cluster.follower();

            interrupt(cluster, ClusterChange.demote(target.name));

            await().atMost(TestCluster.DEADLINE)
                    .until(() -> peer(cluster, target.name)
                            .filter(peer -> !peer.voter())
                            .isPresent());
            assertServes(target);
        }
    }

    @Test
    void theNextLeaderFinishesAPromotion() throws Exception {
        try (TestCluster cluster = start()) {
            TestCluster.Member target = cluster.follower();
            change(cluster, ClusterChange.demote(target.name));

            String failed = interrupt(cluster, ClusterChange.promote(target.name));

            await().atMost(TestCluster.DEADLINE)
                    .until(() -> peer(cluster, target.name).isPresent());
            assertServes(target);
            // No voter is added while another is down.
            cluster.start(failed);
            await().atMost(TestCluster.DEADLINE)
                    .until(() ->
                            peer(cluster, target.name).filter(PeerStatus::voter).isPresent());
        }
    }

    @Test
    void aMemberThatIsRemovedAfterARoleChangeStaysRemoved() throws Exception {
        try (TestCluster cluster = start()) {
            TestCluster.Member target = cluster.follower();
            change(cluster, ClusterChange.demote(target.name));

            interrupt(cluster, ClusterChange.remove(target.name));

            await().atMost(TestCluster.DEADLINE).until(() -> target.status().role() == Role.REMOVED);
            await().during(Duration.ofSeconds(4))
                    .atMost(TestCluster.DEADLINE)
                    .until(() -> peer(cluster, target.name).isEmpty());
            assertThat(target.status().role()).isEqualTo(Role.REMOVED);
        }
    }

    /** The leader lists a member before that member learns of it. */
    private static void assertServes(TestCluster.Member member) throws Exception {
        await().atMost(TestCluster.DEADLINE).until(() -> member.status().role() != Role.REMOVED);
        member.write("served again");
    }

    private static Optional<PeerStatus> peer(TestCluster cluster, String name) {
        return cluster.leader().status().peers().stream()
                .filter(peer -> peer.nodeId().equals(name))
                .findFirst();
    }

    private static void change(TestCluster cluster, ClusterChange change) throws Exception {
        cluster.leader().node.change(change, TestCluster.DEADLINE).get(1, TimeUnit.MINUTES);
    }

    /** Returns the name of the stopped leader. */
    private String interrupt(TestCluster cluster, ClusterChange change) throws Exception {
        TestCluster.Member leader = cluster.leader();
        interruptNext.set(true);
        CompletableFuture<Void> requested = leader.node.change(change, TestCluster.DEADLINE);
        halfDone.get(1, TimeUnit.MINUTES);
        assertThat(requested).isNotDone();
        cluster.stop(leader.name);
        return leader.name;
    }

    private TestCluster start() {
        return TestCluster.of(4, directory)
                .withEngines(parts ->
                        interruptible(JRaftNodeProvider.parts().engines().create(parts)))
                .startAll();
    }

    private Consensus interruptible(Consensus engine) {
        return (Consensus) Proxy.newProxyInstance(
                Consensus.class.getClassLoader(), new Class<?>[] {Consensus.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("change") && interruptNext.getAndSet(false)) {
                        engine.change((String) arguments[0], Part.NONE, refusal -> halfDone.complete(true));
                        return null;
                    }
                    try {
                        return method.invoke(engine, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getTargetException();
                    }
                });
    }
}
