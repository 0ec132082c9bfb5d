package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.raftify.deployment.BusyCluster.Setup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Rolls out a build without faults, while calls arrive at 70% of the capacity. Each new member first has to catch up. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class BusyRolloutTests {

    private static final Duration PAUSE = Duration.ofSeconds(3);
    private static final int SNAPSHOT_SECONDS = 3;
    private static final List<String> SLOW_SNAPSHOTS = List.of("ledger.slow-snapshots=true");

    @Test
    void buildThatChangesNoResultFailsNoCallAndPausesCommandsBriefly() throws IOException, InterruptedException {
        BusyCluster.run("busy-rollout", Setup.EMPTY, List.of(), busy -> {
            Build next = busy.compile(Edit.REFACTORING);
            new Rollout(busy.cluster, busy.traffic).deploy(next, leaderLast(busy), (step, moment, replaced) -> {});
            Audit audit = busy.finishAndVerify();

            Timeline timeline = busy.timeline();
            List<Call> failures = audit.failures().stream()
                    .filter(call -> call.end() >= timeline.availability().from)
                    .toList();
            assertSoftly(softly -> {
                softly.assertThat(timeline.outages(PAUSE)).as("pauses").isEmpty();
                softly.assertThat(timeline.availability().excused())
                        .as("the times without a majority that has the current state")
                        .isEmpty();
                softly.assertThat(failures.stream().limit(3))
                        .as("%d failed calls", failures.size())
                        .isEmpty();
            });
        });
    }

    @Test
    void buildWithSlowSnapshotsDecidesInTheEnd() throws IOException, InterruptedException {
        BusyCluster.run("busy-slow-snapshots", Setup.EMPTY, SLOW_SNAPSHOTS, busy -> {
            switchWithSlowSnapshots(busy, Edit.REFACTORING);

            assertThat(busy.finishAndVerify().periods(Edit.FEE)).containsExactly(false);
        });
    }

    @Test
    void buildWhoseMembersStandByWithSlowCopiesDecidesInTheEnd() throws IOException, InterruptedException {
        BusyCluster.run("busy-slow-copies", Setup.EMPTY, SLOW_SNAPSHOTS, busy -> {
            switchWithSlowSnapshots(busy, Edit.FEE);

            assertThat(busy.finishAndVerify().periods(Edit.FEE)).containsExactly(false, true);
        });
    }

    /** Replaces both followers, and waits until their build decides under the full load. */
    private static void switchWithSlowSnapshots(BusyCluster busy, Edit edit) throws IOException {
        Build next = busy.compile(edit);
        List<Instance> order = leaderLast(busy);
        Instance first = order.get(0);
        first.require("slow-snapshots " + SNAPSHOT_SECONDS);
        Rollout rollout = new Rollout(busy.cluster, busy.traffic);
        rollout.replace(first, next, moment -> {});
        if (edit == Edit.FEE) {
            busy.cluster.await(
                    first + " stands by", () -> first.require("standbys").contains(first.name));
        }
        rollout.replace(order.get(1), next, moment -> {});
        new Operator(busy.cluster, busy.traffic, 0).awaitDeciding(next);
        rollout.verifyServing();
    }

    private static List<Instance> leaderLast(BusyCluster busy) {
        List<Instance> order = new ArrayList<>(busy.cluster.members);
        Collections.swap(order, order.indexOf(busy.cluster.leader()), order.size() - 1);
        return order;
    }
}
