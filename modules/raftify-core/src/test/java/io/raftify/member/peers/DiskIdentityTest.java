package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.TestCluster;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.wire.MemberQuery;
import io.raftify.member.wire.MemberReport;
import io.raftify.storage.MemberStore;
import io.raftify.storage.file.FileMemberStore;
import io.raftify.transport.MemberTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member may promise whose disk is known to its peers, unknown, or another than the one they know. */
class DiskIdentityTest {

    @TempDir
    Path directory;

    private final AtomicLong storedTerm = new AtomicLong(2);
    private final AtomicLong storedIndex = new AtomicLong();
    private Set<String> members = Set.of("n1", "n2", "n3");
    private MemberStore store;
    private DiskIdentity introductions;

    @BeforeEach
    void open() {
        store = FileMemberStore.open(directory.resolve("n1"), "test", "n1", 0);
        introductions = of("n1", store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private DiskIdentity of(String self, MemberStore itsStore) {
        DiskIdentity identity = new DiskIdentity(
                self,
                () -> members,
                itsStore,
                Runnable::run,
                storedTerm::get,
                storedIndex::get,
                index -> storedTerm.get());
        identity.allowFounding();
        return identity;
    }

    @Test
    void a_process_promises_a_peer_nothing_before_the_peer_knows_its_disk() {
        assertThat(introductions.refusalOfIncoming("n2", append(1))).contains("not been introduced to n2");
        assertThat(introductions.refusalOfIncoming("n2", vote(1))).isNotNull();
        assertThat(introductions.refusalOfOutgoing("n2", vote(1))).isNotNull();

        introductions.answered("n2", report(1, 0));

        assertThat(introductions.refusalOfIncoming("n2", append(1))).isNull();
        assertThat(introductions.refusalOfIncoming("n2", vote(1))).isNull();
        assertThat(introductions.refusalOfOutgoing("n2", vote(1))).isNull();
        assertThat(introductions.refusalOfIncoming("n3", append(1))).isNotNull();
    }

    @Test
    void a_member_with_an_empty_disk_promises_nothing_before_all_others_know_that_disk() {
        storedTerm.set(0);
        introductions.answered("n2", report(1, 0));

        assertThat(introductions.refusalOfIncoming("n2", append(1))).contains("has not heard from [n3]");
        assertThat(introductions.refusalOfIncoming("n2", vote(1))).isNotNull();
        assertThat(introductions.refusalOfOutgoing("n2", vote(1))).isNotNull();

        introductions.answered("n3", report(1, 0));

        assertThat(introductions.refusalOfIncoming("n2", append(1))).isNull();
        assertThat(introductions.refusalOfIncoming("n2", vote(1))).isNull();
        assertThat(introductions.refusalOfOutgoing("n2", vote(1))).isNull();
    }

    @Test
    void a_peer_whose_disk_was_replaced_since_it_was_heard_must_be_heard_again() {
        storedTerm.set(0);
        try (MemberStore first = FileMemberStore.open(directory.resolve("n2"), "test", "n2", 0);
                MemberStore second = FileMemberStore.open(directory.resolve("n2-again"), "test", "n2", 0)) {
            ask(of("n2", first));
            introductions.answered("n2", report(0, 0));
            introductions.answered("n3", report(0, 0));
            ask(of("n2", first));
            assertThat(introductions.refusalOfIncoming("n3", vote(1))).isNull();

            ask(of("n2", second));

            assertThat(introductions.refusalOfIncoming("n3", vote(1))).contains("has not heard from [n2]");
            assertThat(introductions.eager("n2")).isTrue();
            introductions.answered("n2", report(0, 0));
            assertThat(introductions.refusalOfIncoming("n3", vote(1))).isNull();
        }
    }

    @Test
    void a_peer_that_has_answered_stays_heard_when_it_asks_for_the_first_time() {
        storedTerm.set(0);
        try (MemberStore disk = FileMemberStore.open(directory.resolve("n2"), "test", "n2", 0)) {
            introductions.answered(
                    "n2", report(0, 0).toBuilder().setInstance(disk.diskId()).build());
            introductions.answered("n3", report(0, 0));

            ask(of("n2", disk));

            assertThat(introductions.refusalOfIncoming("n3", vote(1))).isNull();
        }
    }

    @Test
    void a_peer_that_returns_with_an_empty_directory_is_reported_as_normal() {
        try (MemberStore first = FileMemberStore.open(directory.resolve("n2"), "test", "n2", 0);
                MemberStore second = FileMemberStore.open(directory.resolve("n2-again"), "test", "n2", 0);
                LoggedWarnings log = new LoggedWarnings(DiskIdentity.class)) {
            ask(of("n2", first));
            ask(of("n2", second));

            assertThat(log.lines()).anyMatch(line -> line.contains("That is normal if you gave it an empty one"));
        }
    }

    @Test
    void a_member_that_lost_its_disk_takes_no_part_before_all_others_have_said_their_terms() {
        introductions.answered("n2", otherDiskKnown());
        introductions.answered("n2", report(5, 10));

        assertThat(introductions.refusalOfIncoming("n2", append(9))).contains("lost its disk");
        assertThat(introductions.refusalOfOutgoing("n2", vote(9))).contains("lost its disk");

        introductions.answered("n3", report(7, 3));

        assertThat(introductions.refusalOfIncoming("n2", append(6)))
                .as("of a leader whose term n3 has left behind")
                .isNotNull();
        assertThat(introductions.refusalOfIncoming("n2", append(7))).isNull();
    }

    @Test
    void it_gives_and_asks_for_no_vote_before_it_has_as_much_as_any_other_and_never_in_a_term_up_to_theirs() {
        introductions.answered("n2", otherDiskKnown());
        introductions.answered("n2", report(5, 10));
        introductions.answered("n3", report(7, 3));
        storedIndex.set(9);
        introductions.answered("n3", report(7, 3));

        assertThat(introductions.refusalOfIncoming("n2", vote(8))).contains("not caught up");
        assertThat(introductions.refusalOfOutgoing("n2", vote(8))).contains("not caught up");
        assertThat(introductions.refusalOfIncoming("n2", new PeerMessage(PeerMessage.Kind.TAKE_OVER, 9, false)))
                .contains("not caught up");

        storedIndex.set(10);
        introductions.answered("n3", report(7, 3));

        assertThat(introductions.refusalOfIncoming("n2", vote(8))).isNull();
        assertThat(introductions.refusalOfOutgoing("n2", vote(8))).isNull();
        assertThat(introductions.refusalOfIncoming("n2", vote(7))).contains("may have voted in term 7");
        assertThat(introductions.refusalOfOutgoing("n2", vote(7))).contains("may have voted in term 7");
        assertThat(introductions.refusalOfIncoming("n2", new PeerMessage(PeerMessage.Kind.TAKE_OVER, 9, false)))
                .isNull();
    }

    @Test
    void a_peer_is_known_by_its_disk_and_told_when_it_comes_with_another() {
        try (MemberStore first = FileMemberStore.open(directory.resolve("n2"), "test", "n2", 0);
                MemberStore second = FileMemberStore.open(directory.resolve("n2-again"), "test", "n2", 0)) {
            assertThat(ask(of("n2", first)).getOtherDiskKnown()).isFalse();
            assertThat(DiskIdentity.stored(store).getPeersMap()).containsEntry("n2", first.diskId());

            DiskIdentity again = of("n2", second);
            MemberReport told = ask(again);
            assertThat(told.getOtherDiskKnown()).isTrue();
            assertThat(ask(of("n2", first)).getOtherDiskKnown()).isFalse();

            again.answered("n1", told);
            assertThat(ask(again).getOtherDiskKnown())
                    .as("it knows by itself now")
                    .isFalse();
            assertThat(DiskIdentity.stored(store).getPeersMap()).containsEntry("n2", second.diskId());
        }
    }

    @Test
    void who_the_others_are_is_for_those_to_say_that_have_a_log_and_not_for_the_list() {
        introductions.answered("n2", otherDiskKnown());
        introductions.answered("n2", report(5, 10, "n1", "n2", "n4"));
        introductions.answered("n3", report(5, 0));

        assertThat(introductions.refusalOfIncoming("n2", append(9))).contains("waits for all of [n2, n4]");

        introductions.answered("n4", report(7, 10, "n1", "n2", "n4"));

        assertThat(introductions.refusalOfIncoming("n2", append(6))).isNotNull();
        assertThat(introductions.refusalOfIncoming("n2", append(7))).isNull();
    }

    @Test
    void a_new_member_that_is_to_join_is_filled_by_whom_it_has_met_and_one_that_may_have_voted_is_not() {
        storedTerm.set(0);
        introductions.answered("n2", report(5, 10, "n2", "n3", "n4"));
        assertThat(introductions.refusalOfIncoming("n2", append(5))).isNull();
        assertThat(introductions.refusalOfIncoming("n2", vote(6))).contains("new to the cluster");

        introductions.answered("n3", report(5, 11, "n1", "n2", "n3", "n4"));

        assertThat(introductions.refusalOfIncoming("n2", append(5))).contains("has not heard from [n4]");
    }

    @Test
    void a_disk_belongs_to_one_cluster_for_good() {
        introductions.answered("n2", report(2, 0));
        assertThat(introductions.refusalOfIncoming("n2", append(2))).isNull();

        introductions.answered("n2", report(2, 0).toBuilder().setCluster("d").build());

        assertThat(introductions.refusalOfIncoming("n2", append(2))).isNotNull();
        assertThat(of("n1", store).cluster()).as("after a restart").isEqualTo("c");
        Answer answer = new Answer();
        ByteString strange =
                MemberQuery.newBuilder().setDiskId("x").setCluster("d").build().toByteString();
        assertThatThrownBy(() -> introductions.asked("n2", strange, answer, query -> MemberReport.newBuilder()))
                .hasMessageContaining("n2 belongs to another cluster");
    }

    @Test
    void of_new_members_one_says_which_cluster_it_is_and_only_when_it_knows_that_all_are_new() {
        MemberReport fresh = MemberReport.getDefaultInstance();
        try (MemberStore second = FileMemberStore.open(directory.resolve("n2"), "test", "n2", 0)) {
            DiskIdentity other = of("n2", second);
            other.answered("n1", fresh);
            other.answered("n3", fresh);
            assertThat(other.cluster()).isEmpty();
        }
        introductions.answered("n2", fresh);
        assertThat(introductions.cluster()).isEmpty();

        introductions.answered("n3", fresh);

        assertThat(introductions.cluster()).isNotEmpty();
    }

    /** One that is promoted is neither learner nor voter for a moment, and that may be the last that its leader said. */
    @Tag("extended")
    @Test
    void a_member_is_removed_once_the_leader_has_said_so_for_a_while() {
        storedIndex.set(9);
        MemberReport without = report(2, 9, "n2").toBuilder()
                .setRole(MemberReport.ReportedRole.LEADER)
                .build();
        introductions.answered("n2", without);
        await().during(Duration.ofMillis(2_100)).atMost(TestCluster.DEADLINE).until(() -> !introductions.isRemoved());

        introductions.answered("n2", without);
        assertThat(introductions.isRemoved()).isTrue();

        introductions.answered("n2", without.toBuilder().putMembers("n1", "").build());
        assertThat(introductions.isRemoved()).isFalse();
    }

    @Tag("extended")
    @Test
    void a_member_that_was_removed_may_come_back_with_another_disk() {
        try (MemberStore first = FileMemberStore.open(directory.resolve("n2"), "test", "n2", 0);
                MemberStore second = FileMemberStore.open(directory.resolve("n2-again"), "test", "n2", 0)) {
            ask(of("n2", first));
            assertThat(ask(of("n2", second)).getOtherDiskKnown()).isTrue();

            members = Set.of("n1", "n3");
            introductions.left(Set.of("n2"));

            await().atMost(TestCluster.DEADLINE).until(() -> {
                introductions.look(false);
                return !ask(of("n2", second)).getOtherDiskKnown();
            });
        }
    }

    private MemberReport ask(DiskIdentity peer) {
        Answer answer = new Answer();
        ByteString query = peer.query().build().toByteString();
        introductions.asked("n2", query, answer, understood -> MemberReport.newBuilder());
        assertThat(answer.report).isNotNull();
        return answer.report;
    }

    private static PeerMessage append(long term) {
        return new PeerMessage(PeerMessage.Kind.APPEND, term, true);
    }

    private static PeerMessage vote(long term) {
        return new PeerMessage(PeerMessage.Kind.VOTE, term, false);
    }

    /** @param members of the cluster, as the peer knows it; left out where that does not matter */
    private static MemberReport report(long term, long lastIndex, String... members) {
        MemberReport.Builder report =
                MemberReport.newBuilder().setCluster("c").setTerm(term).setLastIndex(lastIndex);
        Stream.of(members).forEach(member -> report.putMembers(member, ""));
        return report.build();
    }

    private static MemberReport otherDiskKnown() {
        return MemberReport.newBuilder().setOtherDiskKnown(true).build();
    }

    private static final class Answer implements MemberTransport.Responder {

        private @Nullable MemberReport report;

        @Override
        public void answer(ByteString payload) {
            try {
                report = MemberReport.parseFrom(payload);
            } catch (com.google.protobuf.InvalidProtocolBufferException unreadable) {
                throw new AssertionError(unreadable);
            }
        }

        @Override
        public void refuse(String reason) {
            throw new AssertionError(reason);
        }
    }
}
