package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.fuzz.Fuzz;
import io.raftify.member.ConnectedTransport;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Membership;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.PeerAddress;
import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageType;
import io.raftify.seam.Referee;
import io.raftify.storage.memory.InMemoryMemberStore;
import io.raftify.transport.MemberTransport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is made of what other members say of themselves. */
class PeerWatchTest {

    private final RaftNodeSettings settings = RaftNodeSettings.builder()
            .nodeId("n1")
            .storageType(StorageType.MEMORY)
            .peer("n1", new PeerAddress("localhost", 1))
            .peer("n2", new PeerAddress("localhost", 2))
            .peer("n3", new PeerAddress("localhost", 3))
            .build();
    private final Map<String, ByteString> reports = new HashMap<>();
    private final DiskIdentity introductions = new DiskIdentity(
            "n1", settings.peers()::keySet, new InMemoryMemberStore(), Runnable::run, () -> 1, () -> 1, index -> 1);
    private final Set<String> unreachable = new HashSet<>();
    private final MemberTransport transport = new ConnectedTransport() {
        @Override
        public boolean connected(String peer) {
            return !unreachable.contains(peer);
        }

        @Override
        public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
            callback.complete(reports.get(peer), null);
        }
    };
    private final PeerWatch watch = new PeerWatch(
            "n1",
            new Members(settings, new InMemoryMemberStore(), transport, (before, now) -> {}),
            transport,
            introductions,
            new Announcements(peer -> {}),
            new ClusterTime("n1", MemberClock.SYSTEM, settings.peers()::keySet, () -> 0),
            new IncompatiblePeers("n1", Referee.NONE, cluster -> false),
            query -> {});

    private static MemberReport inTerm(long term) {
        return MemberReport.newBuilder()
                .setRole(MemberReport.ReportedRole.FOLLOWER)
                .setTerm(term)
                .setLastIndex(12)
                .setCommitIndex(11)
                .setAppliedIndex(10)
                .setDiverged(false)
                .build();
    }

    @Test
    void what_a_peer_reports_in_a_term_that_no_elections_can_have_reached_is_not_heard() {
        reports.put("n2", inTerm(Long.MAX_VALUE).toByteString());
        reports.put("n3", inTerm(1L << 41).toByteString());

        watch.ask(true);

        assertThat(introductions.eager("n2")).as("n2 has not been heard").isTrue();
        assertThat(introductions.eager("n3")).as("n3 has not been heard").isFalse();
    }

    @Test
    void a_member_that_is_not_reached_is_looked_for_where_those_say_that_are() {
        MemberReport report = inTerm(3).toBuilder()
                .putMembers("n4", "four:1")
                .putMembers("n5", "five:1")
                .build();
        reports.put("n2", report.toByteString());
        watch.ask(true);
        unreachable.add("n4");
        assertThat(watch.addresses()).containsOnly(Map.entry("n4", "four:1"));

        unreachable.add("n2");

        assertThat(watch.addresses()).isEmpty();
    }

    @Test
    void successorWithALaterLastTermPrecedesOneWithALongerLog() {
        MemberReport.Builder formerLeader = inTerm(3).toBuilder().setLastTerm(2).setLastIndex(50);
        reports.put("n2", formerLeader.build().toByteString());
        reports.put("n3", inTerm(3).toBuilder().setLastTerm(3).build().toByteString());
        watch.ask(true);
        assertThat(watch.successors()).containsExactly("n3", "n2");

        reports.put("n2", formerLeader.setLastTerm(3).build().toByteString());
        watch.ask(true);

        assertThat(watch.successors()).containsExactly("n2", "n3");
    }

    @Test
    void longerLogOfAnEarlierTermDoesNotCountAsHoldingTheCommittedEntries() throws InterruptedException {
        Consensus leader = (Consensus) Proxy.newProxyInstance(
                Consensus.class.getClassLoader(),
                new Class<?>[] {Consensus.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "state" -> new Consensus.State(1, 12, 12, 12, Membership.NONE);
                    case "termAt" -> 3L;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        reports.put(
                "n2",
                inTerm(3).toBuilder().setLastTerm(2).setLastIndex(50).build().toByteString());
        reports.put("n3", inTerm(3).toBuilder().setLastTerm(3).build().toByteString());

        List<String> replicating = new PeerProbe(settings, watch, leader, () -> 12)
                .replicating(List.of("n2", "n3"), passed -> passed.contains("n3"));

        assertThat(replicating).containsExactly("n3");
    }

    @Test
    void divergenceIsRecognizedByItsFlag() {
        MemberReport.Builder parked = inTerm(3).toBuilder().setParked("the state of member n3 differs from that of n1");
        reports.put("n3", parked.build().toByteString());
        reports.put("n2", parked.setDiverged(true).build().toByteString());

        watch.ask(true);

        assertThat(watch.diverged()).containsExactly("n2");
    }

    @Tag("slow")
    @Test
    void whatever_a_peer_says_of_itself_it_can_be_shown() {
        reports.put("n3", inTerm(3).toByteString());
        // What cannot be read is logged with its stack, here where everything is logged.
        Fuzz.target("reports", inTerm(3).toByteArray()).allocating(64, 2 << 20).run(bytes -> {
            reports.put("n2", ByteString.copyFrom(bytes));
            watch.ask(true);

            PeerStatus shown = watch.peers(11).get(0);
            assertThat(shown.nodeId()).isEqualTo("n2");
            if (shown.lag() != null) {
                assertThat(shown.lag()).isNotNegative();
            }
            boolean electable = shown.parked() == null && !watch.shortOfRoom().contains("n2");
            assertThat(watch.successors())
                    .containsExactlyInAnyOrderElementsOf(electable ? List.of("n2", "n3") : List.of("n3"));
        });
    }
}
