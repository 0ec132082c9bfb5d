package io.raftify.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.Ledger;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Role;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.TermAndVote;
import io.raftify.storage.memory.InMemoryMemberStore;
import io.raftify.test.network.InProcessNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole members on a network in this process, and their sudden end. No other test in this JVM has members of these names. */
class InProcessMemberTests {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private final InProcessNetwork network = new InProcessNetwork();
    private final Map<String, PeerAddress> peers = new LinkedHashMap<>();
    private final Map<String, InProcessMember> members = new LinkedHashMap<>();
    private final Map<String, Ledger> ledgers = new LinkedHashMap<>();

    @TempDir
    Path directory;

    private void start(String... nodeIds) {
        for (String nodeId : nodeIds) {
            RaftNodeSettings settings = RaftNodeSettings.builder()
                    .nodeId(nodeId)
                    .clusterName("test")
                    .dataDir(directory.resolve(nodeId))
                    .peers(peers)
                    .electionTimeout(ELECTION_TIMEOUT)
                    .build();
            Ledger ledger = new Ledger();
            InProcessMember member = new InProcessMember(settings, ledger, network);
            member.node().start();
            members.put(nodeId, member);
            ledgers.put(nodeId, ledger);
        }
    }

    private void startThree() {
        for (int i = 1; i <= 3; i++) {
            peers.put("m" + i, new PeerAddress("in-process", i));
        }
        start("m1", "m2", "m3");
    }

    @AfterEach
    void stopThem() {
        members.values().forEach(member -> member.node().close());
    }

    private String leader() {
        return await().atMost(SOON)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> members.entrySet().stream()
                                .filter(each -> each.getValue().node().status().leading())
                                .map(Map.Entry::getKey)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void write(String line) throws Exception {
        RaftNode node = members.get(leader()).node();
        node.propose(line.getBytes(UTF_8), Duration.ofSeconds(10)).get(20, TimeUnit.SECONDS);
    }

    @Test
    void threeMembersAgreeWithoutASocket() throws Exception {
        startThree();

        write("one");
        write("two");

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(ledgers.values())
                        .allSatisfy(ledger -> assertThat(ledger.lines()).containsExactly("one", "two")));
    }

    @Tag("slow")
    @Test
    void aCrashedLeaderHandsNothingOverAndOneThatIsAskedToDoes() throws Exception {
        startThree();
        write("one");
        String first = leader();

        long crashed = System.nanoTime();
        members.remove(first).crash();
        leader();
        Duration afterCrash = Duration.ofNanos(System.nanoTime() - crashed);
        start(first);
        write("two");
        await().atMost(SOON).until(() -> members.get(first).node().status().caughtUp());

        String second = leader();
        long asked = System.nanoTime();
        assertThat(members.get(second).node().handOverLeadership(Duration.ofSeconds(10)))
                .isTrue();
        await().atMost(SOON).pollInterval(Duration.ofMillis(20)).until(() -> !leader().equals(second));
        Duration afterHandOver = Duration.ofNanos(System.nanoTime() - asked);

        assertThat(afterCrash)
                .as("the others wait until they miss its heartbeats")
                .isGreaterThan(ELECTION_TIMEOUT.dividedBy(2));
        assertThat(afterHandOver).as("the successor was told").isLessThan(afterCrash);
    }

    @Tag("slow")
    @Test
    void whatWasAcknowledgedSurvivesTheCrashOfAllAtOnce() throws Exception {
        startThree();
        List<String> written = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            write("line " + i);
            written.add("line " + i);
        }
        for (InProcessMember member : members.values()) {
            member.crash();
            NodeStatus status = member.node().status();
            assertThat(status.role()).isEqualTo(Role.STOPPED);
            assertThat(status.failure()).contains("killed");
        }
        members.clear();

        start("m1", "m2", "m3");

        leader();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(ledgers.values())
                        .allSatisfy(ledger -> assertThat(ledger.lines()).containsExactlyElementsOf(written)));
    }

    @Test
    void nothingIsWrittenAfterACrashWhateverClosingWouldBringToTheDisk() {
        InMemoryMemberStore disk = new InMemoryMemberStore();
        CrashableStore store = new CrashableStore(disk);
        assertThat(new TermAndVote(store).setTerm(1)).isTrue();
        assertThat(store.failure()).isNull();

        store.crash();

        assertThat(store.failure()).as("known before a write fails").isNotNull();
        assertThat(new TermAndVote(store).setTerm(2)).isFalse();
        assertThat(store.log().reset(7)).isFalse();
        assertThat(store.keep("a record", new byte[1])).isFalse();
        assertThat(new TermAndVote(disk).getTerm()).isEqualTo(1);
        assertThat(disk.log().getFirstLogIndex()).isEqualTo(1);
        assertThat(disk.record("a record")).isNull();
    }

    @Test
    void aSnapshotThatIsBeingWrittenIsLostInACrash() throws Exception {
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("m1")
                .dataDir(directory)
                .peer("m1", new PeerAddress("in-process", 1))
                .build();
        CountDownLatch writing = new CountDownLatch(1);
        InProcessMember member = new InProcessMember(settings, new SlowSnapshots(writing), network);
        members.put("m1", member);
        member.node().start();
        write("one");
        var unused = member.node().snapshot();
        assertThat(writing.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();

        member.crash();

        assertThat(directory.resolve("snapshots")).isDirectoryNotContaining("glob:**/snapshot_*");
    }

    /** Finishes a snapshot only after its member has crashed. */
    private final class SlowSnapshots implements StateMachine {

        private final CountDownLatch writing;

        SlowSnapshots(CountDownLatch writing) {
            this.writing = writing;
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            return command.bytes();
        }

        @Override
        public StateSnapshot snapshot() {
            RaftNode node = members.get("m1").node();
            return out -> {
                writing.countDown();
                await().atMost(SOON).until(() -> node.status().failure() != null);
                out.write(1);
            };
        }

        @Override
        public void restore(StoredSnapshot snapshot) {}
    }

    @Test
    void noThreadIsLeftWhenAllMembersHaveStopped() throws Exception {
        startThree();
        write("one");
        members.get("m1").crash();
        members.get("m2").node().close();
        members.get("m3").node().close();

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .extracting(Thread::getName)
                        .noneMatch(name -> name.startsWith("raftify-m")));
    }
}
