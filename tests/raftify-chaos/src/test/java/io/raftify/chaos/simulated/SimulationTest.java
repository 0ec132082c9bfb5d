package io.raftify.chaos.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftify.chaos.round.Round;
import io.raftify.chaos.round.Rounds;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Thousands of rounds in which only the seed decides. {@code -Dchaos.seed=N -Dchaos.story=true} tells what the members of one did. */
class SimulationTest {

    private final LongFunction<Round.Outcome> rounds = SimulatedWorld.rounds();

    @BeforeAll
    static void silence() {
        Level level = Boolean.getBoolean("chaos.story") ? Level.INFO : Level.OFF;
        ((Logger) LoggerFactory.getLogger("io.microraft")).setLevel(level);
        ((Logger) LoggerFactory.getLogger("io.raftify.member")).setLevel(level);
    }

    @Test
    void no_command_is_lost_or_applied_twice_and_no_read_is_stale_whatever_happens() throws Exception {
        Rounds.of("simulated").play(rounds);
    }

    @Test
    void the_same_seed_tells_the_same_story() {
        Round.Outcome first = rounds.apply(7);
        rounds.apply(8);
        assertThat(rounds.apply(7).history().calls()).isEqualTo(first.history().calls());
    }
}
