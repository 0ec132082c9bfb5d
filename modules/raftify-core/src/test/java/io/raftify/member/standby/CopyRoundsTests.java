package io.raftify.member.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.seam.Referee;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CopyRoundsTests {

    private static final long LIMIT = 100;

    private final CopyRounds rounds = after(1_000);

    @Test
    void onlyACopyBeyondTheLimitHasRounds() {
        assertThat(after(LIMIT).isAnotherDue()).isFalse();
        assertThat(after(LIMIT + 1).isAnotherDue()).isTrue();
    }

    @Test
    void roundsEndBelowAQuarterOfTheLimit() {
        rounds.completed(26, false);
        assertThat(rounds.isAnotherDue()).isTrue();

        rounds.completed(25, false);
        assertThat(rounds.isAnotherDue()).isFalse();
    }

    @Test
    void roundsEndWhenTheyStopShrinking() {
        rounds.completed(500, false);
        assertThat(rounds.isAnotherDue()).isTrue();

        rounds.completed(500, false);
        assertThat(rounds.isAnotherDue()).isFalse();
    }

    @Test
    void roundThatFirstCopiesATableWholeMayGrow() {
        rounds.completed(2_000, true);
        assertThat(rounds.isAnotherDue()).isTrue();

        rounds.completed(1_500, false);
        assertThat(rounds.isAnotherDue()).isTrue();
    }

    @Test
    void roundsEndAfterThreeFailures() {
        rounds.failed();
        rounds.completed(500, false);
        rounds.failed();
        assertThat(rounds.isAnotherDue()).isTrue();

        rounds.failed();
        assertThat(rounds.isAnotherDue()).isFalse();
    }

    private static CopyRounds after(long copied) {
        return new CopyRounds(new Referee.CopySize(copied, LIMIT, Duration.ZERO));
    }
}
