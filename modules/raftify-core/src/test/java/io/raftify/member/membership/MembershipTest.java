package io.raftify.member.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.member.FreePorts;
import io.raftify.member.Ledger;
import io.raftify.member.TestCluster;
import io.raftify.member.TestCluster.Member;
import io.raftify.member.common.MemberCall;
import io.raftify.node.ClusterChange;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.PeerAddress;
import io.raftify.node.PeerStatus;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members come and go while the cluster works; the log says who belongs, whatever the lists say. */
class MembershipTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private static void add(Member asked, String nodeId, PeerAddress address) throws Exception {
        asked.node.change(ClusterChange.add(nodeId, address), PATIENCE).get(40, TimeUnit.SECONDS);
    }

    private static void remove(Member asked, String nodeId) throws Exception {
        asked.node.change(ClusterChange.remove(nodeId), PATIENCE).get(40, TimeUnit.SECONDS);
    }

    /** Of a member whose list has only itself. */
    private RaftNodeSettings.Builder settings(String nodeId, PeerAddress address) {
        return RaftNodeSettings.builder()
                .nodeId(nodeId)
                .clusterName("test")
                .dataDir(directory.resolve(nodeId))
                .peer(nodeId, address);
    }

    private static Set<String> others(Member member) {
        return member.status().peers().stream().map(PeerStatus::nodeId).collect(Collectors.toSet());
    }

    private static void grow(TestCluster cluster) throws Exception {
        for (String nodeId : Set.of("n2", "n3")) {
            PeerAddress address = cluster.list(nodeId);
            cluster.start(nodeId);
            add(cluster.member("n1"), nodeId, address);
        }
    }

    @Tag("extended")
    @Test
    void one_member_grows_to_three_and_can_then_lose_any_of_them() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            cluster.leader().write("alone");
            grow(cluster);
            cluster.awaitAgreement("alone");
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(others(cluster.member("n2"))).containsOnly("n1", "n3"));

            cluster.stop("n1");

            cluster.leader().write("without the first");
            cluster.awaitAgreement("alone", "without the first");
        }
    }

    @Tag("slow")
    @Test
    void a_change_that_is_done_shows_in_the_status_of_the_member_that_was_asked() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            Member asked = cluster.follower();
            PeerAddress address = cluster.list("n4");
            cluster.start("n4");
            Member leader = cluster.leader();
            // It gets the leader's answers, and none of its entries.
            leader.transport().lose(asked.name, kind -> kind < MemberCall.PROPOSE);

            CompletableFuture<Set<String>> shown = asked.node
                    .change(ClusterChange.addLearner("n4", address), PATIENCE)
                    .thenApply(done -> others(asked));
            await().atMost(PATIENCE)
                    .during(Duration.ofMillis(500))
                    .until(() -> others(leader).contains("n4"));
            cluster.heal();
            leader.transport().breakStream(asked.name); // So that the lost entries are sent again at once.

            assertThat(shown.get(40, TimeUnit.SECONDS)).contains("n4");
        }
    }

    @Tag("slow")
    @Test
    void the_first_member_decides_nothing_alone_once_others_belong() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            grow(cluster);
            Member first = cluster.member("n1");
            cluster.cut("n1");
            // It belongs already, as far as the first member knows.
            CompletableFuture<Void> change =
                    first.node.change(ClusterChange.add("n2", cluster.address("n2")), Duration.ofSeconds(2));
            cluster.leaderOtherThan(first).write("without the first");

            assertThatThrownBy(change::join).hasCauseInstanceOf(RaftException.class);
            for (CompletableFuture<Long> read : List.of(
                    first.node.readIndex(Duration.ofSeconds(1)), first.node.leaseReadIndex(Duration.ofSeconds(1)))) {
                assertThatThrownBy(read::join).hasCauseInstanceOf(ReadUnavailableException.class);
            }

            cluster.stop("n1");
            Ledger ledger = new Ledger();
            try (RaftNode back =
                    RaftNode.create(settings("n1", cluster.address("n1")).build(), ledger)) {
                back.start();
                cluster.heal();
                assertThat(back.readIndex(PATIENCE).join()).isPositive();
                assertThat(ledger.lines()).containsExactly("without the first");
            }
        }
    }

    @Tag("slow")
    @Test
    void a_member_that_is_gone_for_good_is_replaced_on_the_word_of_any_other() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            String gone = cluster.follower().name;
            cluster.stop(gone);

            remove(cluster.follower(), gone);
            PeerAddress address = cluster.list("n4");
            cluster.start("n4");
            add(cluster.follower(), "n4", address);

            cluster.leader().write("b");
            cluster.awaitAgreement("a", "b");
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(others(cluster.leader())).contains("n4").doesNotContain(gone));
        }
    }

    @Tag("slow")
    @Test
    void a_leader_that_is_removed_hands_over_first() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            Member leader = cluster.leader();
            leader.write("a");

            remove(leader, leader.name);

            Member next = cluster.leaderOtherThan(leader);
            next.write("b");
            assertThat(others(next)).doesNotContain(leader.name);
        }
    }

    @Tag("slow")
    @Test
    void a_member_that_was_removed_while_it_ran_is_added_again_as_it_is() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            String name = cluster.follower().name;
            remove(cluster.leader(), name);
            cluster.leaderOtherThan(cluster.member(name)).write("b");

            add(cluster.leaderOtherThan(cluster.member(name)), name, cluster.address(name));

            cluster.awaitAgreement("a", "b");
        }
    }

    @Tag("slow")
    @Test
    void a_member_is_replaced_by_one_of_its_name_with_an_empty_disk() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            String name = cluster.follower().name;
            remove(cluster.leader(), name);
            cluster.stop(name);
            cluster.wipe(name);
            cluster.leader().write("b");

            cluster.start(name);
            add(cluster.leader(), name, cluster.address(name));

            cluster.awaitAgreement("a", "b");
        }
    }

    @Test
    void a_member_is_not_added_at_another_address_than_the_lists_say() throws Exception {
        try (TestCluster cluster = TestCluster.of(2, directory).startAll()) {
            PeerAddress listed = cluster.address("n2");
            remove(cluster.leader(), "n2");
            PeerAddress other = new PeerAddress("127.0.0.1", FreePorts.one());

            assertThatThrownBy(() -> add(cluster.member("n1"), "n2", other))
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContaining("raftify.cluster.peers lists n2 at " + listed);

            add(cluster.member("n1"), "n2", listed);
        }
    }

    @Tag("slow")
    @Test
    void a_learner_that_missed_the_change_of_all_others_finds_them() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            change(cluster.member("n1"), ClusterChange.demote("n3"));
            cluster.stop("n3");
            PeerAddress fourth = cluster.list("n4");
            PeerAddress fifth = cluster.list("n5");
            cluster.start("n4");
            cluster.start("n5");
            change(
                    cluster.member("n1"),
                    ClusterChange.add("n4", fourth)
                            .and(ClusterChange.add("n5", fifth))
                            .and(ClusterChange.remove("n1"))
                            .and(ClusterChange.remove("n2")));
            cluster.leader().write("b");

            // Its log knows n1, n2 and itself.
            cluster.start("n3");

            cluster.stop("n1");
            cluster.stop("n2");
            cluster.awaitAgreement("a", "b");
        }
    }

    @Test
    void a_list_that_differs_from_the_log_changes_nothing() {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            cluster.leader().write("a");
            cluster.stop("n1");
            cluster.list("n2");
            cluster.list("n3");

            cluster.start("n1");

            cluster.leader().write("b");
            assertThat(cluster.leader().ledger.lines()).containsExactly("a", "b");
            assertThat(others(cluster.leader())).isEmpty();
        }
    }

    @Tag("slow")
    @Test
    void a_member_of_another_cluster_does_not_join_and_keeps_what_it_has() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            cluster.leader().write("a");
            PeerAddress address = cluster.list("n2");
            try (RaftNode n2 = RaftNode.create(settings("n2", address).build(), new Ledger())) {
                n2.start();
                n2.propose("b".getBytes(UTF_8), PATIENCE).get(40, TimeUnit.SECONDS);
            }
            Member stranger = cluster.start("n2");

            CompletableFuture<Void> added =
                    cluster.member("n1").node.change(ClusterChange.add("n2", address), Duration.ofSeconds(3));

            assertThatThrownBy(() -> added.get(40, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
            assertThat(stranger.ledger.lines()).containsExactly("b");
            assertThat(cluster.member("n1").write("c")).isEqualTo(2);
        }
    }

    @Tag("extended")
    @Test
    void the_last_member_stays() {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            Member only = cluster.leader();
            assertThatThrownBy(() -> remove(only, "n1"))
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContaining("the only voter");
            only.write("a");
        }
    }

    @Tag("slow")
    @Test
    void a_member_stays_that_the_others_need_for_a_majority() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            cluster.stop(cluster.follower().name);
            String needed = cluster.follower().name;
            await().atMost(PATIENCE)
                    .until(() -> cluster.leader().status().peers().stream().anyMatch(peer -> !peer.connected()));

            assertThatThrownBy(() -> remove(cluster.leader(), needed))
                    .hasCauseInstanceOf(ProposalRejectedException.class)
                    .hasMessageContaining("too few of the others can be reached to go on without " + needed
                            + ": first start or remove n");

            cluster.leader().write("b");
        }
    }

    private static void change(Member asked, ClusterChange change) throws Exception {
        asked.node.change(change, PATIENCE).get(40, TimeUnit.SECONDS);
    }

    private static void awaitRole(Member member, Role role) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(member.status().role()).isEqualTo(role));
    }

    @Test
    void a_learner_gets_everything_and_counts_for_nothing_until_it_is_promoted() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            PeerAddress address = cluster.list("n2");
            cluster.start("n2");
            change(cluster.member("n1"), ClusterChange.addLearner("n2", address));
            cluster.leader().write("a");
            cluster.awaitAgreement("a");
            awaitRole(cluster.member("n2"), Role.LEARNER);
            assertThat(cluster.member("n2").read()).containsExactly("a");

            cluster.stop("n2");
            cluster.member("n1").write("alone");
            cluster.start("n2");
            change(cluster.member("n2"), ClusterChange.promote("n2"));

            cluster.awaitAgreement("a", "alone");
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(cluster.member("n1").status().peers())
                                    .singleElement()
                                    .satisfies(peer -> assertThat(peer.voter()).isTrue()));
        }
    }

    @Tag("slow")
    @Test
    void voters_that_began_as_learners_elect_one_of_them_when_the_leader_dies() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            for (String nodeId : List.of("n2", "n3")) {
                PeerAddress address = cluster.list(nodeId);
                cluster.start(nodeId);
                change(cluster.member("n1"), ClusterChange.addLearner(nodeId, address));
                // Its engine begins anew with a log in which it is a learner.
                cluster.stop(nodeId);
                cluster.start(nodeId);
            }
            change(cluster.member("n1"), ClusterChange.promote("n2").and(ClusterChange.promote("n3")));

            cluster.stop("n1");

            cluster.leader().write("a");
        }
    }

    @Tag("extended")
    @Test
    void one_request_adds_and_removes_members_and_names_the_leader() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            PeerAddress address = cluster.list("n4");
            cluster.start("n4");

            change(
                    cluster.member("n2"),
                    ClusterChange.add("n4", address)
                            .and(ClusterChange.remove("n1"))
                            .and(ClusterChange.demote("n2"))
                            .and(ClusterChange.lead("n4")));

            assertThat(cluster.leader().name).isEqualTo("n4");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(others(cluster.leader())).containsExactlyInAnyOrder("n2", "n3"));
            awaitRole(cluster.member("n2"), Role.LEARNER);
            assertNeighboursDifferByOneVoter(cluster.member("n3"));
            cluster.stop("n1");
            cluster.member("n2").write("b");
            cluster.awaitAgreement("a", "b");
        }
    }

    /** Then any majority of either has a member in common with any of the other (thesis, section 4.1). */
    private static void assertNeighboursDifferByOneVoter(Member member) {
        LogStorage log = member.store().log();
        List<Set<PeerId>> configurations = LongStream.rangeClosed(log.getFirstLogIndex(), log.getLastLogIndex())
                .mapToObj(log::getEntry)
                .filter(entry -> entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION)
                .map(entry -> Set.copyOf(entry.getPeers()))
                .toList();
        assertThat(configurations).hasSizeGreaterThan(3);
        for (int i = 1; i < configurations.size(); i++) {
            Set<PeerId> changed = new HashSet<>(configurations.get(i - 1));
            configurations.get(i).stream()
                    .filter(voter -> !changed.remove(voter))
                    .forEach(changed::add);
            assertThat(changed).as("%s", configurations).hasSizeLessThan(2);
        }
    }

    @Tag("extended")
    @Test
    void a_removed_member_says_so_and_serves_nothing_until_it_is_added_again() throws Exception {
        try (TestCluster cluster = TestCluster.of(
                        3, directory, settings -> settings.electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT))
                .startAll()) {
            cluster.leader().write("a");
            Member removed = cluster.follower();
            long term = cluster.leader().status().term();

            remove(removed, removed.name);

            awaitRole(removed, Role.REMOVED);
            assertThatThrownBy(() -> removed.writeOnce("b"))
                    .isInstanceOf(NodeStoppedException.class)
                    .hasMessageContaining("removed from the cluster");
            assertThatThrownBy(removed::readOnce).hasMessageContaining("removed from the cluster");
            assertThat(cluster.leader().status().term()).isEqualTo(term);

            add(cluster.leader(), removed.name, cluster.address(removed.name));
            awaitRole(removed, Role.FOLLOWER);
            removed.write("c");
        }
    }

    @Tag("slow")
    @Test
    void a_member_that_was_removed_while_it_was_down_disturbs_nobody_when_it_is_back() throws Exception {
        AtomicReference<Duration> electionTimeout = new AtomicReference<>(TestCluster.PATIENT_ELECTION_TIMEOUT);
        try (TestCluster cluster = TestCluster.of(
                        3, directory, settings -> settings.electionTimeout(electionTimeout.get()))
                .startAll()) {
            cluster.leader().write("a");
            String name = cluster.follower().name;
            cluster.stop(name);
            remove(cluster.leader(), name);
            Member leader = cluster.leader();
            long term = leader.status().term();

            // So that it has stood for election many times by the time it knows.
            electionTimeout.set(Duration.ofMillis(200));
            Member removed = cluster.start(name);

            awaitRole(removed, Role.REMOVED);
            assertThatThrownBy(removed::readOnce).hasMessageContaining("removed from the cluster");
            leader.write("b");
            assertThat(leader.status().term()).isEqualTo(term);
            assertThat(removed.ledger.lines()).doesNotContain("b");
        }
    }

    @Tag("extended")
    @Test
    void nobody_is_added_while_a_voter_does_not_know_who_belongs() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            String away = cluster.follower().name;
            cluster.stop(away);
            PeerAddress address = cluster.list("n4");
            cluster.start("n4");
            ClusterChange change = ClusterChange.add("n4", address);

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(() -> cluster.leader()
                                    .node
                                    .change(change, Duration.ofSeconds(2))
                                    .get(40, TimeUnit.SECONDS))
                            .hasCauseInstanceOf(OutcomeUnknownException.class)
                            .hasMessageContaining(away + " does not know all members yet"));
            awaitRole(cluster.member("n4"), Role.LEARNER);
            assertThat(cluster.member("n4").read()).containsExactly("a");
            cluster.start(away);
            change(cluster.leader(), change);
            assertThat(others(cluster.leader())).hasSize(3);
        }
    }

    @Test
    void a_member_that_is_not_there_yet_is_added_when_it_is_asked_for_again() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory).startAll()) {
            PeerAddress address = cluster.list("n2");
            ClusterChange change = ClusterChange.add("n2", address);

            CompletableFuture<Void> added = cluster.leader().node.change(change, Duration.ofSeconds(1));

            assertThatThrownBy(() -> added.get(40, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("n2 cannot be reached at " + address);
            assertThat(others(cluster.leader())).isEmpty();
            cluster.start("n2");
            change(cluster.leader(), change);
            assertThat(others(cluster.leader())).containsExactly("n2");
        }
    }

    @Test
    void a_member_joins_by_itself_with_the_address_of_any_other() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            joins(cluster, "n4", cluster.list("n4"));
        }
    }

    @Tag("slow")
    @Test
    void a_member_joins_by_itself_under_the_name_of_one_that_was_removed() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            String name = cluster.follower().name;
            cluster.stop(name);
            cluster.wipe(name);
            remove(cluster.leader(), name);
            joins(cluster, name, cluster.address(name));
        }
    }

    private void joins(TestCluster cluster, String nodeId, PeerAddress address) {
        String known = cluster.follower().name;
        RaftNodeSettings settings = settings(nodeId, address)
                .peer(known, cluster.address(known))
                .join(true)
                .build();
        Ledger ledger = new Ledger();
        try (RaftNode node = RaftNode.create(settings, ledger)) {
            node.start();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.leader().status().peers())
                            .anyMatch(peer -> peer.nodeId().equals(nodeId) && peer.voter()));
            assertThat(node.readIndex(PATIENCE).join()).isPositive();
            assertThat(ledger.lines()).containsExactly("a");
        }
    }

    @Tag("slow")
    @Test
    void two_that_join_at_the_same_moment_both_vote() {
        AtomicBoolean joining = new AtomicBoolean();
        try (TestCluster cluster = TestCluster.of(1, directory, settings -> settings.join(joining.get()))
                .startAll()) {
            cluster.leader().write("a");
            joining.set(true);
            cluster.list("n2");
            cluster.list("n3");
            cluster.start("n2");
            cluster.start("n3");
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(cluster.member("n1").status().peers())
                                    .hasSize(2)
                                    .allMatch(PeerStatus::voter));

            cluster.stop("n1");

            cluster.leader().write("b");
            cluster.awaitAgreement("a", "b");
        }
    }

    @Tag("slow")
    @Test
    void members_that_all_have_new_addresses_go_on() {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            cluster.leader().write("a");
            cluster.names().forEach(cluster::stop);
            cluster.names().forEach(cluster::list);

            cluster.names().forEach(cluster::start);

            cluster.leader().write("b");
            cluster.awaitAgreement("a", "b");
        }
    }
}
