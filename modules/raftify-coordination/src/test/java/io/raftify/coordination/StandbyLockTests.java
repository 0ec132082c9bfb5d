package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Import;

@Tag("slow")
@RaftClusterTest(classes = StandbyLockTests.Application.class, timeout = "60s")
class StandbyLockTests {
    @Import({TestApplication.class, Counter.class})
    static class Application {}

    static class Counter {
        @Value("${raftify.deployment.revision:1}")
        private int step;

        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.increment")
        public int increment() {
            count += step;
            return count;
        }
    }

    @Test
    void waiterOnAStandbyLearnsOfItsGrantBeforeItsNextRenewal(RaftCluster cluster) throws Exception {
        RaftClusterNode leader = cluster.leader();
        RaftClusterNode standby = cluster.follower();
        cluster.deploy(ApplicationVersion.current().withProperties("raftify.deployment.revision=2"), standby);
        await().atMost(MINUTE)
                .until(() -> leader.bean(Counter.class).increment() > 0
                        && !standby.bean(RaftNode.class).deployment().standbys().isEmpty());
        FutureTask<Optional<Lease>> waiter =
                new FutureTask<>(() -> standby.bean(RaftLocks.class).acquire("lock", MINUTE, Duration.ofSeconds(8)));

        try (Lease held =
                leader.bean(RaftLocks.class).acquire("lock", MINUTE, MINUTE).orElseThrow()) {
            new Thread(waiter).start();
            await().atMost(MINUTE)
                    .until(() -> leader.bean(LockTable.class).tickets().size() == 2);
        }

        assertThat(waiter).succeedsWithin(MINUTE).matches(Optional::isPresent);
    }
}
