package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftify.node.KeyPolicy;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftNode;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterClient;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command that the cluster has forgotten stays unknown, and new commands still work. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        nodes = 1,
        classes = {Tally.class, TestApplication.class},
        timeout = "120s",
        properties = {"raftify.determinism.check=off", "raftify.client.timeout=60s"})
class ClientExpiryTests {

    private static void assertStaysUnknown(RaftCluster cluster, boolean inSession, Consumer<Tally> forget) {
        RaftClusterClient client = cluster.client();
        Tally tally = client.bean(Tally.class);
        Tally other = cluster.client().bean(Tally.class);
        tally.add(null).join();
        other.add(null).join();
        if (inSession) {
            // The first call of a command uses no session.
            tally.addSoon();
        }
        client.loseResponses(1, 0);
        OutcomeUnknownException unknown = catchThrowableOfType(OutcomeUnknownException.class, tally::addSoon);
        cluster.heal();
        assertThat(tally.count()).isEqualTo(inSession ? 4 : 3);

        forget.accept(other);
        long count = other.add(null).join();

        assertThatThrownBy(unknown::resolve)
                .isInstanceOf(OutcomeUnknownException.class)
                .hasStackTraceContaining("no longer knows");
        assertThat(tally.add(null).join()).isEqualTo(count + 1);
    }

    @Test
    void afterItsSessionHasExpired(RaftCluster cluster) {
        assertStaysUnknown(cluster, true, other -> cluster.advance(Duration.ofDays(2)));
    }

    @Nested
    @RaftClusterTest(
            nodes = 1,
            classes = {Tally.class, TestApplication.class},
            timeout = "120s",
            properties = {"raftify.determinism.check=off", "raftify.client.timeout=60s"})
    class WithoutSessions {

        @Test
        void afterItsKeyWasEvicted(RaftCluster cluster) {
            KeyPolicy small = new KeyPolicy(Duration.ofDays(1), Duration.ZERO, 64 << 10);
            assertStaysUnknown(cluster, false, other -> {
                cluster.leader()
                        .bean(RaftNode.class)
                        .setKeyPolicy(small, TestApplication.MINUTE)
                        .join();
                for (int i = 0; i <= small.capacity(); i++) {
                    other.add(null).join();
                }
            });
        }
    }
}
