package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.core.Elections;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.member.TestCluster;
import io.raftify.member.UnreliableStore;
import io.raftify.member.consensus.Consensus;
import io.raftify.node.ClusterChange;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery changes the membership in memory first. It must not report success before that membership is stored. */
@NullMarked
@Tag("slow")
class RecoveredMembershipTests {

    private final Map<String, Consensus> engines = new ConcurrentHashMap<>();
    private final AtomicBoolean electsBeforeReset = new AtomicBoolean();

    /** That election stores the old membership once more. */
    @Test
    void recoveryWaitsAlthoughAnOnlyVoterElectsItselfJustBefore(@TempDir Path directory) throws Exception {
        try (TestCluster cluster =
                TestCluster.of(2, directory).withStores(UnreliableStore::new).withEngines(this::engine)) {
            TestCluster.Member voter = cluster.startAll().leader();
            String learner = cluster.follower().name;
            voter.node
                    .change(ClusterChange.demote(learner), TestCluster.DEADLINE)
                    .get(1, TimeUnit.MINUTES);
            cluster.stop(learner);
            UnreliableStore store = (UnreliableStore) voter.store();
            store.slow(Duration.ofMillis(300));
            electsBeforeReset.set(true);

            Objects.requireNonNull(engines.get(voter.name)).lead();

            assertThat(lastMembership(store).getLearners()).isNullOrEmpty();
            assertThat(electsBeforeReset).isFalse();
        }
    }

    @Test
    void recoveryFailsIfTheDiskCannotStoreTheNewTerm(@TempDir Path directory) {
        try (TestCluster cluster =
                TestCluster.of(2, directory).withStores(UnreliableStore::new).withEngines(this::engine)) {
            TestCluster.Member survivor = cluster.startAll().leader();
            survivor.write("in the current term");
            cluster.stop(cluster.follower().name);
            Consensus engine = Objects.requireNonNull(engines.get(survivor.name));
            ((UnreliableStore) survivor.store()).failMeta();

            // The recovery is rejected if the member notices the failed disk first.
            assertThatThrownBy(engine::lead).hasMessageMatching("Recovery (is incomplete|rejected): .*");
        }
    }

    private static LogEntry lastMembership(UnreliableStore store) {
        return LongStream.iterate(store.log().getLastLogIndex(), index -> index > 0, index -> index - 1)
                .mapToObj(store.log()::getEntry)
                .filter(entry -> entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION)
                .findFirst()
                .orElseThrow();
    }

    private Consensus engine(Consensus.Parts parts) {
        Consensus engine = EngineLocks.engineWith(parts, this::electingBeforeReset);
        engines.put(parts.settings().nodeId(), engine);
        return engine;
    }

    private Lock electingBeforeReset(NodeImpl node) {
        Lock lock = EngineInternals.writeLock(node);
        return (Lock) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Lock.class}, (proxy, method, arguments) -> {
                    if (isResettingPeers() && electsBeforeReset.getAndSet(false)) {
                        Elections.standAtOnce(node);
                        await().atMost(TestCluster.DEADLINE).until(() -> node.isLeader());
                    }
                    return method.invoke(lock, arguments);
                });
    }

    private static boolean isResettingPeers() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("resetPeers")));
    }
}
