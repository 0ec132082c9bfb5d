package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.Ledger;
import io.raftify.member.TestCluster;
import io.raftify.member.TestCluster.Member;
import io.raftify.node.CommittedCommand;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An empty member receives the leader's snapshot, while the connections between them are reset. */
@Tag("slow")
class InstallResetTests {

    private static final int MEGABYTES = 12;
    private static final ConditionFactory PATIENTLY =
            await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(5));

    private final Semaphore loads = new Semaphore(1);
    private final AtomicInteger restores = new AtomicInteger();

    private TestCluster cluster;
    private Member leader;
    private String name;

    /** Waits for the permit before it loads a snapshot. */
    private final class HeldLedger implements StateMachine {

        private final Ledger ledger;

        HeldLedger(Ledger ledger) {
            this.ledger = ledger;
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
            restores.incrementAndGet();
            loads.acquireUninterruptibly();
            loads.release();
            ledger.restore(snapshot);
        }
    }

    @BeforeEach
    void loseADisk(@TempDir Path directory) throws IOException {
        cluster = TestCluster.of(
                        3, directory, settings -> settings.electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT))
                .withStateMachines(member -> new HeldLedger(member.ledger))
                .startAll();
        leader = cluster.leader();
        name = cluster.follower().name;
        cluster.stop(name);
        for (int i = 0; i < MEGABYTES; i++) {
            leader.write(i + "-" + "z".repeat(1_000_000));
        }
        // The log keeps what is newer than the last snapshot but one.
        for (int i = 0; i < 2; i++) {
            writeSnapshot("before " + i);
        }
        PATIENTLY.until(() -> leader.status().firstIndex() > 1);
        cluster.wipe(name);
    }

    @AfterEach
    void stop() {
        loads.release();
        cluster.close();
    }

    @Test
    void transferContinuesAfterThreeResets() throws IOException {
        long undisturbed = partsOf(awaitFilled(cluster.start(name)));
        cluster.stop(name);
        cluster.wipe(name);
        Member receiver = startSlowly();

        for (int reset = 1; reset <= 3; reset++) {
            long parts = reset * undisturbed / 5;
            PATIENTLY.until(() -> partsOf(receiver) >= parts);
            // A transfer that began again would offer this snapshot.
            writeSnapshot("during " + reset);
            reset(receiver);
        }

        assertThat(partsOf(awaitFilled(receiver))).isLessThan(undisturbed + undisturbed / 5);
    }

    @Test
    void repeatedRequestsDoNotWaitBehindTheDownload() {
        for (int i = 0; i < 3 * MEGABYTES; i++) {
            leader.write(i + "+" + "y".repeat(1_000_000));
        }
        writeSnapshot("larger");
        Member receiver = cluster.start(name);
        receiver.transport().delay(leader.name, Duration.ofMillis(300));
        PATIENTLY.until(() -> partsOf(receiver) >= 2);
        long offered = leader.status().snapshotIndex();
        writeSnapshot("during the download");

        // More repetitions than the receiver has threads and places in their queue.
        for (int reset = 0; reset < 20; reset++) {
            long requests = installRequests();
            long parts = partsOf(receiver);
            leader.transport().breakStream(receiver.name);
            PATIENTLY.until(() -> installRequests() > requests && partsOf(receiver) > parts);
        }
        long requests = installRequests();
        receiver.transport().delay(leader.name, Duration.ZERO);

        assertThat(awaitFilled(receiver).status().snapshotIndex()).isEqualTo(offered);
        assertThat(installRequests()).isEqualTo(requests);
        assertThat(restores).hasValue(1);
    }

    @Test
    void resetDuringTheLoadCausesNoSecondTransfer() {
        loads.acquireUninterruptibly();
        Member receiver = cluster.start(name);
        PATIENTLY.until(loads::hasQueuedThreads);
        long parts = partsOf(receiver);
        long requests = installRequests();
        writeSnapshot("during the load");

        reset(receiver);
        PATIENTLY.until(() -> installRequests() > requests);
        loads.release();

        assertThat(partsOf(awaitFilled(receiver))).isEqualTo(parts);
        assertThat(restores).hasValue(1);
    }

    @Test
    void memberThatHasDiedHoldsNothingUp() {
        Member receiver = startSlowly();
        PATIENTLY.until(() -> partsOf(receiver) >= 10);
        long offered = leader.status().snapshotIndex();

        cluster.stop(name);
        writeSnapshot("after its death");
        writeSnapshot("and again");

        PATIENTLY.atMost(Duration.ofSeconds(20)).until(() -> {
            writeSnapshot("while it is down");
            return leader.status().firstIndex() > offered;
        });
        awaitFilled(cluster.start(name));
    }

    private Member startSlowly() {
        Member receiver = cluster.start(name);
        receiver.transport().delay(leader.name, Duration.ofMillis(25));
        return receiver;
    }

    private void reset(Member receiver) {
        leader.transport().breakStream(receiver.name);
        receiver.transport().breakStream(leader.name);
    }

    private void writeSnapshot(String line) {
        leader.write(line);
        leader.node.snapshot().join();
    }

    private Member awaitFilled(Member receiver) {
        PATIENTLY.until(
                () -> receiver.ledger.lines().size() == leader.ledger.lines().size());
        return receiver;
    }

    private long installRequests() {
        return leader.transport().calls(EngineFacts.INSTALL_SNAPSHOT);
    }

    private static long partsOf(Member receiver) {
        return receiver.transport().calls(EngineFacts.GET_FILE);
    }
}
