package io.raftify.autoconfigure;

import static io.raftify.autoconfigure.BookingCluster.HARMLESS;
import static io.raftify.autoconfigure.BookingCluster.NEW_FEE;
import static io.raftify.autoconfigure.BookingCluster.NEW_REVISION;
import static io.raftify.autoconfigure.BookingCluster.PATIENTLY;
import static io.raftify.autoconfigure.BookingCluster.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.actuate.Readiness;
import io.raftify.autoconfigure.Booking.Snapshots;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.seam.Referee;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real members, of which one stays sick or all have slow snapshots. The healthy majority serves, and switches if it can. */
@NullMarked
@Tag("slow")
class SickMemberDeploymentTests {

    private static final Duration OBSERVED = Duration.ofSeconds(5);

    @TempDir
    Path directory;

    @Test
    void harmlessEditSwitchesWhileNoSnapshotEnds() {
        try (BookingCluster cluster = new BookingCluster(3, directory, Members.NO_SHUTDOWN_SNAPSHOT)) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            cluster.faults(leader).snapshots = Snapshots.HANG;

            followers.forEach(id -> cluster.redeploy(id, HARMLESS, "snapshots=HANG"));

            cluster.awaitDecision(followers.get(0));
            assertThat(cluster.pay(leader, "after")).isEqualTo(160);
            for (String id : followers) {
                assertThat(cluster.members.status(id).snapshotIndex()).isZero();
                cluster.faults(id).end();
                PATIENTLY.until(() -> cluster.members.status(id).snapshotIndex() > 0);
            }
        }
    }

    @Test
    void commandsDoNotPauseForAMemberThatCannotStoreItsCopy() {
        try (BookingCluster cluster = new BookingCluster(3, directory)) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            cluster.redeploy(followers.get(0), NEW_REVISION, NEW_FEE, "snapshots=FAIL");
            cluster.pay(leader, "before");
            PATIENTLY.until(() -> cluster.faults(followers.get(0)).writes.get() > 0);

            cluster.redeploy(followers.get(1), NEW_REVISION, NEW_FEE);

            long total = payWithoutAPause(cluster, leader);
            assertThat(cluster.node(leader).deployment().waitingFor())
                    .contains("until " + List.of(followers.get(0)) + " can apply the log and write snapshots");
            cluster.faults(followers.get(0)).end();
            cluster.awaitDecision(followers.get(0));
            assertThat(cluster.pay(leader, "after")).isEqualTo(total + 88);
        }
    }

    @Test
    void commandsDoNotPauseForAMemberThatRunsALongQuery() throws Exception {
        try (BookingCluster cluster = new BookingCluster(3, directory)) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            cluster.redeploy(followers.get(0), HARMLESS);
            PATIENTLY.until(() -> Referee.of(machine(cluster, followers.get(0))).maySnapshot());
            FutureTask<Long> report = cluster.beginReport(followers.get(0));
            cluster.pay(leader, "before");

            cluster.redeploy(followers.get(1), HARMLESS);

            long total = payWithoutAPause(cluster, leader);
            cluster.faults(followers.get(0)).end();
            assertThat(report.get(1, TimeUnit.MINUTES)).isEqualTo(80);
            cluster.awaitDecision(followers.get(0));
            cluster.assertTotalEverywhere(total);
        }
    }

    @Test
    void memberWithoutDiskSpaceIsPassedOverAndStillCountsForItsBuild() {
        try (BookingCluster cluster = new BookingCluster(3, directory)) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            // With less than half of its reserve, the member would not even store the log.
            long reserve = directory.toFile().getUsableSpace() * 5 / 4;

            // The voter that has run longest is offered the leadership first.
            cluster.redeploy(followers.get(0), HARMLESS, "raftify.storage.min-free-space=" + reserve + "B");
            cluster.redeploy(followers.get(1), HARMLESS);

            cluster.awaitDecision(followers.get(1));
            assertThat(cluster.members.leader()).isEqualTo(followers.get(1));
            assertThat(cluster.pay(leader, "after")).isEqualTo(160);
        }
    }

    @Test
    void canaryCopiesFromAFollower() {
        try (BookingCluster cluster = new BookingCluster(3, directory)) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            String canary = followers.get(0);
            cluster.redeploy(canary, NEW_REVISION, NEW_FEE);
            cluster.members.awaitReady(canary);

            cluster.pay(leader, "before");

            // The canary stores the copy that it has received.
            PATIENTLY.until(() -> cluster.faults(canary).writes.get() > 0);
            assertThat(cluster.faults(followers.get(1)).writes).hasPositiveValue();
            assertThat(cluster.faults(leader).writes).hasValue(0);
        }
    }

    @Test
    void memberWithAWrongDigestIsNotReadyAndLeavesAnIdleClusterAlone() {
        try (BookingCluster cluster = new BookingCluster(3, directory)) {
            String leader = cluster.members.leader();
            String sick = cluster.members.follower();
            cluster.faults(sick).digestError = 1;

            cluster.pay(leader, "before");

            PATIENTLY.until(() -> String.valueOf(cluster.node(leader).warnings().get("deploymentUnfinished"))
                    .contains("StreamedState's digest()"));
            PATIENTLY.until(() -> !Readiness.of(cluster.members.status(sick)).ready());
            AtomicLong end = new AtomicLong();
            PATIENTLY.during(OBSERVED).until(() -> {
                long last = cluster.members.status(leader).lastIndex();
                return end.getAndSet(last) == last;
            });

            cluster.faults(sick).end();
            cluster.members.awaitReady(sick);
            assertThat(answer(cluster.book(sick)::total)).isEqualTo(160);
        }
    }

    @Test
    void leaderWhoseDigestFailsServesAndSwitchesOnceItSucceeds() {
        try (BookingCluster cluster = new BookingCluster(3, directory)) {
            String leader = cluster.members.leader();
            List<String> followers = cluster.members.others(leader);
            cluster.faults(leader).digestFails = true;
            cluster.pay(leader, "before");
            PATIENTLY.until(() -> cluster.faults(leader).failedDigests.get() > 0);

            assertThat(cluster.pay(leader, "during")).isEqualTo(240);
            cluster.assertTotalEverywhere(240);

            cluster.faults(leader).end();
            followers.forEach(id -> cluster.redeploy(id, HARMLESS));
            cluster.awaitDecision(followers.get(0));
            assertThat(cluster.pay(leader, "after")).isEqualTo(320);
        }
    }

    /** Pays again and again, and requires that the leader is willing to take commands all the time. Returns the total. */
    private static long payWithoutAPause(BookingCluster cluster, String leader) {
        Referee referee = Referee.of(machine(cluster, leader));
        long term = cluster.members.status(leader).term();
        AtomicInteger orders = new AtomicInteger();
        AtomicLong total = new AtomicLong();
        PATIENTLY
                .during(OBSERVED)
                .failFast("Commands have paused.", () -> referee.refusal(term) != null)
                .until(() -> {
                    total.set(cluster.book(leader).pay("order " + orders.incrementAndGet(), 80));
                    return true;
                });
        return total.get();
    }

    private static ReplicatedStateMachine machine(BookingCluster cluster, String id) {
        return cluster.members.bean(id, ReplicatedStateMachine.class);
    }
}
