package io.raftify.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.CommittedCommand;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.seam.Referee;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The engine does not deliver the first entry of a term. If the referee's part of a snapshot ended before that entry, a restarted member
 * of an idle cluster would never see it, and would not answer a standby that asks for a copy.
 */
@Tag("extended")
class SnapshotAtTermStartTests {

    private static final class WatchedLedger implements StateMachine {

        private final Ledger ledger;
        private volatile long lastSeen;
        private volatile long seenAtSnapshot;

        private final Referee referee = new Referee() {
            @Override
            public void applying(Logged entry) {
                lastSeen = entry.index();
            }

            @Override
            public Runnable snapshotting() {
                seenAtSnapshot = lastSeen;
                return () -> {};
            }
        };

        WatchedLedger(Ledger ledger) {
            this.ledger = ledger;
        }

        @Override
        public Standby standby() {
            return referee;
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            return ledger.apply(command);
        }

        @Override
        public StateSnapshot snapshot() {
            return ledger.snapshot();
        }

        @Override
        public void restore(StoredSnapshot snapshot) throws IOException {
            ledger.restore(snapshot);
        }
    }

    @Test
    void refereeHasSeenTheLastEntryOfASnapshot(@TempDir Path directory) {
        Map<String, WatchedLedger> states = new ConcurrentHashMap<>();
        try (TestCluster cluster = TestCluster.of(3, directory)
                .withStateMachines(
                        member -> states.computeIfAbsent(member.name, name -> new WatchedLedger(member.ledger)))
                .startAll()) {
            TestCluster.Member former = cluster.leader();
            former.write("before the term");
            cluster.stop(former.name);
            TestCluster.Member leader = cluster.leaderOtherThan(former);
            TestCluster.Member follower = cluster.follower();
            long termStart = leader.status().lastIndex();
            await().atMost(TestCluster.DEADLINE).until(() -> follower.status().appliedIndex() >= termStart);

            follower.node.snapshot().join();

            assertThat(states.get(follower.name).seenAtSnapshot).isGreaterThanOrEqualTo(termStart);
        }
    }
}
