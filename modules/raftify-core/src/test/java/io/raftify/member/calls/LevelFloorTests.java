package io.raftify.member.calls;

import static io.raftify.member.TestCluster.DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.engine.JRaftNodeProvider;
import io.raftify.member.TestCluster;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.consensus.Consensus;
import io.raftify.node.FormatStatus;
import io.raftify.node.InvalidSettingException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Tag("extended")
class LevelFloorTests {

    private static final Consensus.Factory ENGINES = JRaftNodeProvider.parts().engines();

    @ParameterizedTest(name = "in a snapshot: {0}")
    @ValueSource(booleans = {false, true})
    void dataBelowLevel4StartsOnlyWithALimitAndIsRaisedToExactly4(boolean inSnapshot, @TempDir Path directory) {
        try (TestCluster cluster = atLevel2(TestCluster.of(1, directory))) {
            cluster.start("n1").write("old");
            if (inSnapshot) {
                cluster.leader().node.snapshot().join();
            }
            cluster.stop("n1");
            cluster.withEngines(ENGINES).beforeStart(member -> {});

            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> cluster.start("n1"))
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessageContainingAll(
                                "at format level 2", "@Cacheable", "limit of its writes", "raftify.format.max-level=4");
            }

            TestCluster.Member raised = cluster.beforeStart(member -> member.node.limitFormatLevel(5))
                    .start("n1");
            await().atMost(DEADLINE)
                    .until(raised.node::formatStatus, new FormatStatus(4, 5, true, List.of(), List.of())::equals);
            raised.write("new");
            assertThat(raised.node.formatLevel()).isEqualTo(4);

            // The raise is only in the log, behind entries of the lower level.
            cluster.stop("n1");
            TestCluster.Member restarted = cluster.beforeStart(member -> {}).start("n1");
            restarted.write("again");
            assertThat(restarted.read()).containsExactly("old", "new", "again");
        }
    }

    @Test
    void clusterWithoutCommandsRestartsWithoutALimit(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            cluster.leader().node.snapshot().join();
            cluster.stop("n1");

            TestCluster.Member restarted = cluster.start("n1");
            restarted.write("first");

            assertThat(restarted.node.formatLevel()).isEqualTo(FormatLevel.HIGHEST);
        }
    }

    @Test
    @Tag("slow")
    void emptyMemberStopsInsteadOfRaisingTheClusterWithoutALimit(@TempDir Path directory) {
        try (TestCluster cluster = atLevel2(TestCluster.of(3, directory)).startAll()) {
            cluster.leader().write("old");
            String replaced = cluster.follower().name;
            cluster.stop(replaced);
            cluster.wipe(replaced);

            TestCluster.Member empty =
                    cluster.withEngines(ENGINES).beforeStart(member -> {}).start(replaced);
            CompletableFuture<byte[]> early = empty.node.propose("early".getBytes(UTF_8), DEADLINE);

            await().atMost(DEADLINE).until(() -> empty.status().failure(), Objects::nonNull);
            assertThat(empty.status().failure()).contains("raftify.format.max-level=4");
            await().atMost(DEADLINE.multipliedBy(2)).until(early::isCompletedExceptionally);
            assertThat(cluster.leader().read()).containsExactly("old");
        }
    }

    @Test
    @Tag("slow")
    void emptyMemberReplaysLowerLevelsOfARaisedClusterWithoutALimit(@TempDir Path directory) {
        try (TestCluster cluster = atLevel2(TestCluster.of(3, directory)).startAll()) {
            cluster.leader().write("old");
            cluster.names().forEach(cluster::stop);
            cluster.withEngines(ENGINES).startAll().leader().write("raised");
            String replaced = cluster.follower().name;
            cluster.stop(replaced);
            cluster.wipe(replaced);

            TestCluster.Member empty = cluster.beforeStart(member -> {}).start(replaced);
            empty.write("early");

            assertThat(empty.read()).containsExactly("old", "raised", "early");
        }
    }

    /** The leaders that start from now on put level 2 on every entry, as an earlier release does. */
    private static TestCluster atLevel2(TestCluster cluster) {
        return cluster.beforeStart(member -> member.node.limitFormatLevel(4))
                .withEngines(parts -> lowering(ENGINES.create(parts)));
    }

    private static Consensus lowering(Consensus engine) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("propose")) {
                arguments[0] = FormatLevel.stamp((byte[]) arguments[0], 2, true);
            }
            try {
                return method.invoke(engine, arguments);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
        };
        return (Consensus)
                Proxy.newProxyInstance(Consensus.class.getClassLoader(), new Class<?>[] {Consensus.class}, handler);
    }
}
