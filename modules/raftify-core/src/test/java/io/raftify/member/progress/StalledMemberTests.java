package io.raftify.member.progress;

import static io.raftify.member.TestCluster.DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.TestCluster;
import io.raftify.member.TestCluster.Member;
import io.raftify.member.UnreliableStore;
import io.raftify.member.common.MemberCall;
import io.raftify.node.CommittedCommand;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.transport.CallFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real members, of which one runs but makes no progress. The fault lasts until the others have served. */
class StalledMemberTests {

    /** Longer than the patience with a leader, and than the time after which a member is stalled. */
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(6);

    /** The kind of the engine's call that tells a member to stand for election at once. */
    private static final int TAKE_OVER = 4;

    enum Fault {
        /** Neither the log nor a file that a command writes can be written. */
        FROZEN_VOLUME("disk"),
        /** Only the store hangs, so the member still applies entries from memory. */
        HANGING_SYNCS("disk"),
        /** As during a long query, or while a command's log output blocks. */
        BLOCKED_APPLYING("apply"),
        BLOCKED_PORT("port"),
        CANNOT_CONNECT("connections");

        /** A word that the warning has. */
        final String hint;

        Fault(String hint) {
            this.hint = hint;
        }
    }

    private final Map<String, CompletableFuture<Void>> blocked = new ConcurrentHashMap<>();

    /** By node id, the line in which a member gets stuck until it is healed. */
    private final Map<String, String> stuckIn = new ConcurrentHashMap<>();

    private final CompletableFuture<Void> healed = new CompletableFuture<>();
    private final AtomicInteger lines = new AtomicInteger();
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = TestCluster.of(3, directory, settings -> settings.maxPendingBytes(32L << 20))
                .withStores(UnreliableStore::new)
                .withStateMachines(Blockable::new)
                .startAll();
        cluster.leader().write("begin");
        cluster.awaitAgreement("begin");
        awaitAllReady();
    }

    @AfterEach
    void stop() {
        heal();
        cluster.close();
    }

    @Test
    @Tag("extended")
    void callsInFlightGetTheirOwnResultsFromTheSuccessorAndListenersHearOfIt() {
        Member sick = cluster.leader();
        List<@Nullable String> announced = new CopyOnWriteArrayList<>();
        sick.node.addListener(new RaftNodeListener() {
            @Override
            public void leaderChanged(long term, @Nullable String leaderId) {
                announced.add(leaderId);
            }
        });
        begin(Fault.FROZEN_VOLUME, sick);

        List<Member> callers = cluster.running();
        List<CompletableFuture<byte[]>> calls = callers.stream()
                .map(caller -> propose(caller, "from " + caller.name))
                .toList();
        List<Integer> positions = calls.stream()
                .map(call -> Integer.valueOf(new String(call.join(), UTF_8)))
                .toList();

        Member successor = cluster.leaderOtherThan(sick);
        List<String> written = successor.read();
        assertThat(written).hasSize(4);
        for (int i = 0; i < callers.size(); i++) {
            assertThat(written.get(positions.get(i) - 1)).isEqualTo("from " + callers.get(i).name);
        }
        assertThat(sick.status().leading()).isFalse();
        await().atMost(DEADLINE).until(() -> announced.contains(successor.name));

        heal();
        cluster.awaitAgreement();
        awaitAllReady();
        assertThat(sick.ledger.lines()).isEqualTo(written);
        assertThat(announced).doesNotContain(sick.name);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void othersServeWhileTheLeaderIsSick(Fault fault) {
        Member sick = cluster.leader();
        Member caller = cluster.follower();
        begin(fault, sick);

        // A leader whose syncs hang serves until the entries that wait for its disk fill their share of the heap.
        String padding = fault == Fault.HANGING_SYNCS ? "x".repeat(500_000) : "";
        await().atMost(DEADLINE.multipliedBy(2))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    propose(caller, lines.incrementAndGet() + padding).join();
                    return !sick.name.equals(caller.status().leaderId());
                });

        assertOthersServe(sick);
        assertNamedAndHeals(fault, sick);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void sickFollowerIsNotReady(Fault fault) {
        Member sick = cluster.follower();
        begin(fault, sick);

        assertOthersServe(sick);
        assertNamedAndHeals(fault, sick);
    }

    @Test
    @Tag("slow")
    void stalledFollowerDeclinesALeadershipThatIsHandedToIt() {
        Member leader = cluster.leader();
        Member sick = cluster.follower();
        begin(Fault.BLOCKED_APPLYING, sick);
        assertOthersServe(sick);
        await().atMost(DEADLINE).until(() -> sick.node.stalledMembers().containsKey(sick.name));

        // As a leader of an earlier release would ask, which does not know of the stall.
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setGroupId("test")
                .setServerId(leader.name + ":0")
                .setPeerId(sick.name + ":0")
                .setTerm(leader.status().term())
                .build();
        CompletableFuture<@Nullable CallFailure> ended = new CompletableFuture<>();
        leader.transport()
                .call(
                        sick.name,
                        TAKE_OVER,
                        request.toByteString(),
                        DEADLINE,
                        (answer, failure) -> ended.complete(failure));

        assertThat(ended.join()).extracting(CallFailure::message).asString().contains("is stalled");
        assertThat(sick.status().leading()).isFalse();
    }

    @Test
    @Tag("slow")
    void leaderWithABlockedPortStepsAsideUnderItsOwnLoad() {
        Member sick = cluster.leader();
        begin(Fault.BLOCKED_PORT, sick);

        await().atMost(DEADLINE).pollInterval(Duration.ofMillis(1)).until(() -> {
            propose(sick, "own " + lines.incrementAndGet()).join();
            return !sick.status().leading();
        });

        assertThat(cluster.leaderOtherThan(sick).read()).hasSize(1 + lines.get());
    }

    @Test
    @Tag("slow")
    void followersAreNotReadyWhileOnlyALeaderWithoutASuccessorServes() {
        Member leader = cluster.leader();
        List<Member> followers = others(leader);
        // They cannot elect one of themselves either.
        followers.forEach(follower -> begin(Fault.CANNOT_CONNECT, follower));

        await().atMost(DEADLINE).untilAsserted(() -> {
            for (Member follower : followers) {
                assertThat(follower.status().caughtUp()).isFalse();
                assertThat(follower.node.warnings().get("peerStalled")).contains(leader.name, "port");
            }
        });
        assertThat(new String(propose(leader, "served").join(), UTF_8)).isEqualTo("2");
        assertThat(leader.status().caughtUp()).isTrue();

        heal();
        awaitAllReady();
    }

    @Test
    @Tag("slow")
    void leaderWhoseSyncsHangIsNamedButStaysWhileItServes() {
        Member leader = cluster.leader();
        Member caller = cluster.follower();
        begin(Fault.HANGING_SYNCS, leader);
        caller.write("unsynced on the leader");

        await().atMost(DEADLINE)
                .untilAsserted(() ->
                        assertThat(caller.node.warnings().get("peerStalled")).contains(leader.name, "disk"));
        assertThat(leader.status().leading()).isTrue();
        assertThat(leader.status().caughtUp()).isTrue();
    }

    @Test
    @Tag("slow")
    void commandThatIsSlowOnEveryMemberChangesNeitherTheLeaderNorReadiness() {
        Member leader = cluster.leader();
        cluster.running().forEach(member -> begin(Fault.BLOCKED_APPLYING, member));
        CompletableFuture<byte[]> slow = propose(cluster.follower(), "slow");

        assertStaysLeaderAndAllAreReady(leader, LONG_ENOUGH);
        heal();
        assertThat(new String(slow.join(), UTF_8)).isEqualTo("2");
    }

    /** The members are stuck in the same line, or each in another one. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void allStayReadyWhileTheyAreStuckInTheMiddleOfABatch(int distance) {
        Member leader = cluster.leader();
        List<Member> members = cluster.running();
        for (int i = 0; i < members.size(); i++) {
            stuckIn.put(members.get(i).name, "line " + (8 + i * distance));
            begin(Fault.BLOCKED_APPLYING, members.get(i));
        }
        long before = leader.status().lastIndex();
        List<CompletableFuture<byte[]>> calls = IntStream.rangeClosed(1, 16)
                .mapToObj(line -> propose(leader, "line " + line))
                .toList();
        await().atMost(DEADLINE).until(() -> leader.status().lastIndex() >= before + 16);
        unblock();

        assertStaysLeaderAndAllAreReady(leader, LONG_ENOUGH.multipliedBy(2));
        heal();
        calls.forEach(CompletableFuture::join);
        assertThat(leader.read()).hasSize(17);
    }

    @Test
    @Tag("slow")
    void leaderStaysWhileEverySyncIsTooSlowForAnElection() {
        Member leader = cluster.leader();
        cluster.running().forEach(member -> slowDown(member, Duration.ofMillis(1_200)));
        begin(Fault.BLOCKED_APPLYING, leader);
        CompletableFuture<byte[]> waiting = propose(cluster.follower(), "waits");

        try (LoggedWarnings warnings = new LoggedWarnings(ProgressWatch.class)) {
            assertStaysLeaderWhileFollowersAnswerQueries(leader, LONG_ENOUGH.multipliedBy(2));
            await().atMost(DEADLINE)
                    .untilAsserted(() -> assertThat(warnings.lines()).anyMatch(line -> line.contains("within 333 ms")));
        }
        unblock();
        assertThat(new String(waiting.join(), UTF_8)).isEqualTo("2");
        assertThat(leader.status().leading()).isTrue();
    }

    @Test
    @Tag("slow")
    void leaderStaysWhileTheIdleDisksOfItsFollowersHangToo() {
        Member leader = cluster.leader();
        // The leader cannot step aside until the other disks hang, however late that is.
        others(leader).forEach(follower -> ((UnreliableStore) follower.store()).slowMeta(DEADLINE));
        begin(Fault.FROZEN_VOLUME, leader);
        CompletableFuture<byte[]> waiting = propose(cluster.follower(), "waits");
        await().atMost(DEADLINE)
                .until(() -> others(leader).stream()
                        .allMatch(follower -> follower.ledger.lines().contains("waits")));
        others(leader).forEach(follower -> begin(Fault.HANGING_SYNCS, follower));
        others(leader).forEach(follower -> ((UnreliableStore) follower.store()).slowMeta(Duration.ZERO));

        assertStaysLeaderWhileFollowersAnswerQueries(leader, LONG_ENOUGH);
        heal();
        assertThat(new String(waiting.join(), UTF_8)).isEqualTo("2");
    }

    @Test
    @Tag("slow")
    void electionSucceedsWithoutTheFormerLeaderAtTheSlowestSyncThatPasses() {
        Member sick = cluster.leader();
        // The real write takes the rest.
        Duration slowest = Duration.ofNanos(
                        Timing.of(TestCluster.ELECTION_TIMEOUT).slowestWrite())
                .minusMillis(20);
        assertThat(slowest).isGreaterThan(Duration.ofMillis(300));
        others(sick).forEach(follower -> slowDown(follower, slowest));
        begin(Fault.FROZEN_VOLUME, sick);

        assertOthersServe(sick);

        assertThat(others(sick)).anyMatch(member -> member.status().leading());
    }

    @Test
    @Tag("slow")
    void leaderStaysBesideVotersOfAnEarlierRelease() {
        Member leader = cluster.leader();
        // Such a voter sends no pulses, and answers none.
        for (Member member : cluster.running()) {
            others(member).forEach(peer -> member.transport().lose(peer.name, kind -> kind == MemberCall.PULSE));
        }
        begin(Fault.BLOCKED_APPLYING, leader);
        CompletableFuture<byte[]> waiting = propose(cluster.follower(), "waits");

        await().during(LONG_ENOUGH).atMost(DEADLINE).until(() -> leader.status().leading() && !waiting.isDone());
        heal();
        assertThat(new String(waiting.join(), UTF_8)).isEqualTo("2");
    }

    private static void slowDown(Member member, Duration perSync) {
        ((UnreliableStore) member.store()).slow(perSync);
        ((UnreliableStore) member.store()).slowMeta(perSync);
    }

    private void assertStaysLeaderWhileFollowersAnswerQueries(Member leader, Duration time) {
        await().during(time)
                .atMost(DEADLINE)
                .failFast(() -> {
                    assertThat(leader.status().leading()).as("the leader stays").isTrue();
                    assertThat(others(leader))
                            .allMatch(follower -> follower.status().caughtUp());
                })
                .untilAsserted(() -> others(leader)
                        .forEach(follower -> assertThat(follower.read()).contains("begin")));
    }

    private void assertStaysLeaderAndAllAreReady(Member leader, Duration time) {
        await().during(time)
                .atMost(DEADLINE)
                .failFast(() -> !leader.status().leading())
                .untilAsserted(() -> {
                    for (Member member : cluster.running()) {
                        assertThat(member.status().caughtUp()).isTrue();
                        assertThat(member.node.warnings()).doesNotContainKeys("stalled", "peerStalled");
                    }
                });
    }

    private void assertOthersServe(Member sick) {
        for (Member healthy : others(sick)) {
            String line = "line " + lines.incrementAndGet();
            propose(healthy, line).join();
            assertThat(healthy.read()).last().isEqualTo(line);
        }
    }

    private void assertNamedAndHeals(Fault fault, Member sick) {
        await().atMost(DEADLINE).untilAsserted(() -> {
            assertThat(sick.status().caughtUp()).as("the sick member is ready").isFalse();
            assertThat(sick.node.warnings().get("stalled")).contains(fault.hint);
            for (Member healthy : others(sick)) {
                assertThat(healthy.status().caughtUp()).isTrue();
                assertThat(healthy.node.warnings().get("peerStalled")).contains(sick.name, fault.hint);
            }
        });
        assertThat(sick.status().leading()).isFalse();

        heal();
        awaitAllReady();
        assertThat(sick.read().size()).isEqualTo(1 + lines.get());
    }

    private void awaitAllReady() {
        await().atMost(DEADLINE).untilAsserted(() -> {
            for (Member member : cluster.running()) {
                assertThat(member.status().caughtUp()).isTrue();
                assertThat(member.node.warnings()).doesNotContainKeys("stalled", "peerStalled");
            }
        });
    }

    private static CompletableFuture<byte[]> propose(Member member, String line) {
        return member.node.propose(line.getBytes(UTF_8), DEADLINE);
    }

    private List<Member> others(Member member) {
        List<Member> others = new ArrayList<>(cluster.running());
        others.remove(member);
        return others;
    }

    private void begin(Fault fault, Member sick) {
        switch (fault) {
            case FROZEN_VOLUME -> {
                begin(Fault.HANGING_SYNCS, sick);
                begin(Fault.BLOCKED_APPLYING, sick);
            }
            case HANGING_SYNCS -> ((UnreliableStore) sick.store()).hang();
            case BLOCKED_APPLYING -> blocked.put(sick.name, new CompletableFuture<>());
            case BLOCKED_PORT -> others(sick).forEach(peer -> peer.transport().lose(sick.name, kind -> true));
            case CANNOT_CONNECT -> others(sick).forEach(peer -> sick.transport().lose(peer.name, kind -> true));
        }
    }

    private void unblock() {
        blocked.values().forEach(block -> block.complete(null));
    }

    private void heal() {
        healed.complete(null);
        unblock();
        cluster.running().forEach(member -> ((UnreliableStore) member.store()).heal());
        cluster.heal();
    }

    /** The member's ledger, whose commands wait while the member is blocked. */
    private final class Blockable implements StateMachine {

        private final Member member;

        Blockable(Member member) {
            this.member = member;
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            blocked.getOrDefault(member.name, CompletableFuture.completedFuture(null))
                    .join();
            if (new String(command.bytes(), UTF_8).equals(stuckIn.get(member.name))) {
                healed.join();
            }
            return member.ledger.apply(command);
        }

        @Override
        public StateSnapshot snapshot() {
            return member.ledger.snapshot();
        }

        @Override
        public void restore(StoredSnapshot snapshot) throws IOException {
            member.ledger.restore(snapshot);
        }
    }
}
