package io.raftify.replication.agreement.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.testing.TestRounds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AgreementSimulationTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);

    @Test
    void noAnswerIsTakenBackAndTheClusterHeals() {
        simulate(Integer.getInteger("raftify.test.round-count", TestRounds.of(3_000, 10_000)));
    }

    @Test
    @Tag("slow")
    void theSameHoldsInAMillionRuns() {
        simulate(1_000_000);
    }

    @Test
    void parallelRunsReachTheSameSituationsAsSequentialOnes() {
        Simulation sequential = new Simulation();
        Simulation parallel = new Simulation();

        assertThat(parallel.runInParallel(SEED, 100)).isEqualTo(sequential.run(SEED, 100));
        assertThat(parallel.reached()).isNotEmpty().isEqualTo(sequential.reached());
    }

    @Test
    void failingRunShrinksToTheStepsThatCauseIt() {
        Build original = new Build(1, 1, Build.ALL_FIELDS, false);
        Build editedUnderTheSameId = new Build(1, 2, Build.ALL_FIELDS, false);
        Setup setup = new Setup(3, 0, List.of(original, editedUnderTheSameId), Setup.Ending.RECOVER, -1, false);
        Step cause = new Step(Step.Kind.RESTART, 1, 1);
        List<Step> steps = new ArrayList<>(Collections.nCopies(40, new Step(Step.Kind.ROUND, 0, Cluster.EVERYONE)));
        assertThat(Simulation.replay(setup, steps, null)).isNull();
        steps.add(20, cause);
        String message = "A state that a reader has seen was taken back.";
        assertThat(Simulation.replay(setup, steps, null)).isEqualTo(message);

        List<Step> shortest =
                new Simulation.Failure(0, message, setup, steps).shrink().steps();

        assertThat(shortest).contains(cause).hasSizeLessThan(5);
        assertThat(Simulation.replay(setup, shortest, null)).isEqualTo(message);
    }

    /** Member 1 leads with a build that cannot read its snapshot, and stops. It has heard only an outdated report of member 0. */
    @Test
    void clusterHealsAfterATransferByALeaderThatCannotKnowTheDecidingBuild() {
        List<Build> builds = List.of(new Build(1, 1, Build.ALL_FIELDS, false), new Build(2, 1, 1, true));
        Setup setup = new Setup(3, 0, builds, Setup.Ending.RECOVER, -1, false);
        List<Step> steps = List.of(
                new Step(Step.Kind.ROUND, 1, 127),
                new Step(Step.Kind.TRANSFER, 1, 0),
                new Step(Step.Kind.REDEPLOY, 0, 1),
                new Step(Step.Kind.ROUND, 2, 767),
                new Step(Step.Kind.COMMAND, 2, 5),
                new Step(Step.Kind.ROUND, 0, 511),
                new Step(Step.Kind.REDEPLOY, 1, 0),
                new Step(Step.Kind.ROUND, 0, 127),
                new Step(Step.Kind.RESTART, 1, 1),
                new Step(Step.Kind.ELECT, 1, 0),
                new Step(Step.Kind.HEAR, 1, 6),
                new Step(Step.Kind.REDEPLOY, 1, 1));

        assertThat(Simulation.replay(setup, steps, null)).isNull();
    }

    /** The member crashes between the seal of its trusted state and the snapshot. Its replay contradicts the earlier seal again. */
    @Test
    void operatorTrustsAMemberAgainThatHasCrashedBeforeItsSnapshot() {
        List<Build> builds =
                List.of(new Build(1, 1, Build.ALL_FIELDS, false), new Build(2, 2, Build.ALL_FIELDS, false));
        Setup setup = new Setup(1, 0, builds, Setup.Ending.RECOVER, -1, false);
        Step round = new Step(Step.Kind.ROUND, 0, 127);
        Step crash = new Step(Step.Kind.CRASH, 0, 0);
        List<Step> steps = List.of(
                round,
                new Step(Step.Kind.COMMAND, 0, 2),
                crash,
                new Step(Step.Kind.START, 0, 1),
                round,
                round,
                crash,
                new Step(Step.Kind.START, 0, 0),
                new Step(Step.Kind.ROUND, 0, 255),
                new Step(Step.Kind.TRUST, 0, 0),
                round,
                round,
                crash);

        assertThat(Simulation.replay(setup, steps, null)).isNull();
    }

    private static void simulate(int runs) {
        System.out.println(
                "AgreementSimulationTests: -Draftify.test.seed=" + SEED + " -Draftify.test.round-count=" + runs);
        Simulation simulation = new Simulation();
        Simulation.Failure failure = simulation.runInParallel(SEED, runs);
        if (failure != null) {
            Simulation.Failure shortest = failure.shrink();
            System.out.println(shortest.story());
            throw new AssertionError(shortest.toString());
        }
        System.out.println("Runs that reached each situation: " + simulation.reached());
        // A few thousand runs with another seed can miss the rarest situation.
        if (runs >= (SEED == 1 ? 3_000 : 100_000)) {
            assertThat(simulation.reached()).containsOnlyKeys(Reached.values()).doesNotContainValue(0L);
        }
    }
}
