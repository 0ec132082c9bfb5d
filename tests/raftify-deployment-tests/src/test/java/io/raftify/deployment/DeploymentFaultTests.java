package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Round.Twist;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Deploys random edits forward and back, with faults and one {@link Twist}. Members get calls whether they are ready or not.
 *
 * <p>At each replacement, the test also kills, pauses or partitions one member. The edit must apply after the deployment, and not after the
 * rollback. For a longer series, run {@code .ci/run switches -Draftify.test.seed=100 -Draftify.test.round-count=20}.
 */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class DeploymentFaultTests {

    static LongStream seeds() {
        long first = Long.getLong("raftify.test.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("raftify.test.round-count", Round.VISIBLE.size()));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyAnswerStaysTrueAndAllMembersServeAtTheEnd(long seed) throws IOException {
        Round round = Round.of(seed);
        Random random = Round.faults(seed);
        String snapshots = "raftify.snapshot.entries=" + (random.nextBoolean() ? 200 : 100_000);
        try (LedgerCluster cluster = new LedgerCluster("seed-" + seed, snapshots)) {
            cluster.log(round + ", " + snapshots);
            Build original = Build.compile(Set.of(), cluster.work);
            Build edited = Build.compile(round.edits(), cluster.work);
            cluster.start(original, random.nextBoolean() ? original : edited);
            try (Traffic traffic = new Traffic(cluster, seed, Instance.Status::started)) {
                traffic.largePayments = true;
                traffic.awaitServing();
                traffic.probe(cluster.leader());
                FaultyRollout rollout = new FaultyRollout(cluster, traffic, random);
                if (round.twist() == Twist.THIRD_BUILD) {
                    List<Instance> majority = rollout.shuffled(cluster.members).subList(0, 2);
                    rollout.deployWithoutFaults(edited, majority);
                    rollout.deployToDecidingMajority(Build.compile(round.editsOfThirdBuild(), cluster.work), majority);
                    rollout.deploy(original, cluster.members);
                } else if (round.inRollback()) {
                    rollout.deploy(edited, cluster.members);
                    rollout.deployWithIncident(original, round);
                } else {
                    rollout.deployWithIncident(edited, round);
                    rollout.deploy(original, cluster.members);
                }
                verifyPeriods(traffic.finishAndVerify(), round);
            }
        }
    }

    private static void verifyPeriods(Audit audit, Round round) {
        List<Boolean> periods = audit.periods(round.visible());
        if (round.twist() == Twist.OTHER_BUILD && round.victim() != Round.LAST) {
            // The previous build regains its majority, so it may decide once more.
            assertThat(periods)
                    .as("whether %s applied", round.visible())
                    .isIn(List.of(false, true, false), List.of(false, true, false, true, false));
        } else {
            assertThat(periods).as("whether %s applied", round.visible()).containsExactly(false, true, false);
        }
        if (round.twist() == Twist.THIRD_BUILD) {
            assertThat(audit.periods(round.third()))
                    .as("whether %s applied", round.third())
                    .containsExactly(false, true, false);
        }
    }
}
