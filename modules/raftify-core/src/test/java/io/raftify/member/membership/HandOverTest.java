package io.raftify.member.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.engine.EngineFacts;
import io.raftify.member.TestCluster;
import io.raftify.member.UnreliableStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leadership that is handed over while commands are on their way. */
@Timeout(180)
@Tag("slow")
class HandOverTest {

    @TempDir
    Path directory;

    /** Whoever has all entries is elected at once, by the vote of one that has none: neither has to wait for the leader's disk. */
    @Test
    void commands_that_only_the_successor_has_on_its_disk_are_applied_once_and_none_ends_unknown() {
        Duration patience = TestCluster.PATIENT_ELECTION_TIMEOUT;
        try (TestCluster cluster = TestCluster.of(3, directory, settings -> settings.electionTimeout(patience))) {
            cluster.withStores(UnreliableStore::new).startAll();
            cluster.leader().write("first");
            cluster.awaitAgreement("first");
            TestCluster.Member leader = cluster.leader();
            TestCluster.Member behind = cluster.follower();
            TestCluster.Member successor = cluster.running().stream()
                    .filter(member -> member != leader && member != behind)
                    .findFirst()
                    .orElseThrow();
            leader.transport().cut(behind.name);
            behind.transport().cut(leader.name);
            UnreliableStore.Stall stall = ((UnreliableStore) leader.store()).stallNextWrite();
            long before = successor.store().log().getLastLogIndex();
            List<CompletableFuture<byte[]>> written = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                TestCluster.Member caller = i % 2 == 0 ? leader : successor;
                written.add(caller.node.propose(("line-" + i).getBytes(UTF_8), TestCluster.DEADLINE));
            }
            await().alias("the successor has what the leader's own disk has not, and the leader knows")
                    .atMost(TestCluster.DEADLINE)
                    .until(() -> leader.status().peers().stream()
                            .filter(peer -> peer.nodeId().equals(successor.name))
                            .anyMatch(peer -> peer.lastIndex() != null && peer.lastIndex() > before));

            CompletableFuture<Boolean> handedOver =
                    CompletableFuture.supplyAsync(() -> leader.node.handOverLeadership(Duration.ofSeconds(20)));
            assertThat(handedOver).succeedsWithin(TestCluster.DEADLINE).isEqualTo(true);
            stall.letGo();

            cluster.heal();
            CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).join();
            cluster.awaitAgreement("line-0", "line-19");
            assertThat(cluster.leader()).isNotSameAs(leader);
            assertThat(cluster.leader().ledger.lines()).hasSize(21).doesNotHaveDuplicates();
        }
    }

    @Test
    void a_member_that_was_down_while_a_hand_over_failed_gets_the_commands_when_it_is_back() {
        Duration patience = TestCluster.PATIENT_ELECTION_TIMEOUT;
        try (TestCluster cluster = TestCluster.of(3, directory, settings -> settings.electionTimeout(patience))) {
            cluster.startAll();
            cluster.awaitAgreement();
            TestCluster.Member first = cluster.leader();
            String down = cluster.follower().name;
            cluster.stop(down);
            assertThat(first.node.handOverLeadership(TestCluster.DEADLINE)).isTrue();
            TestCluster.Member leader = cluster.leaderOtherThan(first);
            long term = leader.status().term();

            leader.transport().lose(first.name, kind -> kind == EngineFacts.TAKE_OVER);
            assertThat(leader.node.handOverLeadership(Duration.ofSeconds(10))).isFalse();
            leader.write("while one is down");
            cluster.start(down);

            cluster.awaitAgreement("while one is down");
            assertThat(leader.status().term())
                    .as("the same leader all the time")
                    .isEqualTo(term);
        }
    }
}
