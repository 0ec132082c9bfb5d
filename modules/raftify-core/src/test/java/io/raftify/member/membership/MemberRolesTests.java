package io.raftify.member.membership;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.member.TestCluster;
import io.raftify.node.ClusterChange;
import io.raftify.node.PeerAddress;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.Role;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes one member through every role in an idle or busy cluster, and restarts it in each with and without its disk. */
@Tag("slow")
class MemberRolesTests {

    private static final String NAME = "n9";

    @TempDir
    Path directory;

    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private volatile boolean finished;
    private TestCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest(name = "beside {0} voters, busy: {1}")
    @CsvSource({"1,false", "2,false", "3,false", "1,true", "2,true", "3,true"})
    void everyRoleSurvivesRestarts(int voters, boolean busy) {
        cluster = TestCluster.of(voters, directory);
        cluster.startAll().leader().write("first");
        acknowledged.add("first");
        TestCluster.Member n1 = cluster.member("n1");
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (busy && !finished) {
                        String line = "line " + acknowledged.size();
                        n1.write(line);
                        acknowledged.add(line);
                    }
                },
                task -> new Thread(task, "load").start());
        try {
            passThroughEveryRole(voters);
        } finally {
            finished = true;
        }
        load.join();
        assertThat(acknowledged.size() > 1).isEqualTo(busy);
        cluster.running().forEach(member -> assertThat(member.read()).isEqualTo(acknowledged));
    }

    private void passThroughEveryRole(int voters) {
        assertUnchanged(ClusterChange.remove(NAME));
        assertRejected(ClusterChange.promote(NAME));
        assertRejected(ClusterChange.demote(NAME));
        assertRejected(ClusterChange.lead(NAME));

        PeerAddress address = cluster.list(NAME);
        cluster.start(NAME);
        assertChangesOnce(ClusterChange.addLearner(NAME, address));
        assertRejected(ClusterChange.lead(NAME));
        restart(false);
        assertServesAs(Role.LEARNER);
        restart(true);
        assertServesAs(Role.LEARNER);

        assertChangesOnce(ClusterChange.promote(NAME));
        restart(false);
        assertServesAs(Role.FOLLOWER, Role.LEADER);
        if (voters > 1) { // Otherwise the quorum is lost with the disk.
            restart(true);
            assertServesAs(Role.FOLLOWER, Role.LEADER);
        }
        change(ClusterChange.lead(NAME));
        assertChangesOnce(ClusterChange.demote(NAME));
        assertServesAs(Role.LEARNER);

        assertChangesOnce(ClusterChange.remove(NAME));
        assertRejected(ClusterChange.lead(NAME));
        restart(false);
        await().atMost(DEADLINE).until(() -> cluster.member(NAME).status().role() == Role.REMOVED);
        restart(true);
        assertChangesOnce(ClusterChange.add(NAME, address));
        assertServesAs(Role.FOLLOWER, Role.LEADER);
    }

    private void restart(boolean wiped) {
        await().atMost(DEADLINE).until(() -> cluster.member(NAME).status().lastIndex() > 0);
        cluster.stop(NAME);
        if (wiped) {
            cluster.wipe(NAME);
        }
        cluster.start(NAME);
    }

    private void assertServesAs(Role... roles) {
        TestCluster.Member member = cluster.member(NAME);
        await().atMost(DEADLINE).untilAsserted(() -> {
            assertThat(member.status().role()).isIn(List.of(roles));
            assertThat(member.status().caughtUp()).isTrue();
        });
        String[] before = acknowledged.toArray(String[]::new);
        assertThat(member.read()).startsWith(before);
    }

    private boolean change(ClusterChange change) {
        return cluster.member("n1").node.changeIfNeeded(change, DEADLINE).join();
    }

    private void assertChangesOnce(ClusterChange change) {
        assertThat(change(change)).isTrue();
        assertUnchanged(change);
    }

    /** A request that had to be retried, as during an election, counts as a change. */
    private void assertUnchanged(ClusterChange change) {
        await().atMost(DEADLINE).until(() -> !change(change));
    }

    private void assertRejected(ClusterChange change) {
        assertThatThrownBy(() -> change(change)).hasCauseInstanceOf(ProposalRejectedException.class);
    }
}
