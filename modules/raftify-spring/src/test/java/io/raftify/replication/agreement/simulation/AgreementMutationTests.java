package io.raftify.replication.agreement.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that each rule is needed, and that the simulation notices its absence. */
class AgreementMutationTests {

    /** The seed is fixed, because some mutations need a rare sequence of events. */
    private static final long SEED = 1;

    private static final int MAX_RUNS = 200_000;

    @Test
    void everyMutationMatchesTheSource() throws IOException {
        assertThat(Mutation.all())
                .isNotEmpty()
                .allSatisfy(mutation -> assertThat(mutation.mutatedSource()).contains(mutation.replacement()));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("io.raftify.replication.agreement.simulation.Mutation#all")
    void simulationFailsWithoutTheRule(Mutation mutation, @TempDir Path directory) throws Exception {
        if (mutation.script() != null) {
            assertThat(mutation.runScript(directory)).isNotNull().isNotInstanceOf(LinkageError.class);
            return;
        }
        Map.Entry<Long, String> failure = mutation.simulate(directory, SEED, MAX_RUNS);
        if (failure == null) {
            throw new AssertionError("All " + MAX_RUNS + " runs pass without the rule.");
        }
        System.out.println("Without \"" + mutation + "\", seed " + failure.getKey() + " fails: " + failure.getValue());

        assertThat(new Simulation().run(failure.getKey(), 1))
                .as("the same run with the rule")
                .isNull();
    }
}
