package io.raftify.replication.agreement.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.agreement.Wait;
import io.raftify.replication.agreement.simulation.Step.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Switches in which the copies of member 2 are large. Member 0 leads with the old build, and commands keep arriving. */
class LargeCopyScriptTests {

    private static final Build X = new Build(1, 80, Build.ALL_FIELDS, false);
    private static final Build Y = new Build(2, 88, Build.ALL_FIELDS, false);
    private static final int STEP_MILLIS = 250;
    private static final int TEN_MINUTES = 600_000;

    private final Script cluster = new Script(3, 0, X, Y);

    @Test
    void commandsNeverPauseForCopiesThatAreLargeAndLong() {
        completeTheQuorum(Integer.MAX_VALUE, 40_000);

        assertThat(pausedWithin(TEN_MINUTES)).isZero();

        assertThat(cluster.deciding()).isEqualTo(X);
        assertThat(cluster.member(2).rules().hasEndlessCopies()).isTrue();
    }

    @Test
    void switchFollowsOnceTheWritesPauseForOneCopy() {
        completeTheQuorum(Integer.MAX_VALUE, 40_000);
        pausedWithin(TEN_MINUTES);

        for (int now = 0; now < 120_000; now += STEP_MILLIS) {
            step();
        }

        assertThat(cluster.deciding()).isEqualTo(Y);
    }

    @Test
    void switchPausesForShortLargeCopiesAfterThreeInARow() {
        completeTheQuorum(Integer.MAX_VALUE, 3_000);

        assertThat(pausedWithin(3 * 3_000)).isZero();
        assertThat(pausedWithin(TEN_MINUTES)).isBetween(1, 2 * 3_000 + Member.ELECTION_TIMEOUT);

        assertThat(cluster.deciding()).isEqualTo(Y);
        assertThat(cluster.member(2).rules().hasEndlessCopies()).isFalse();
    }

    @Test
    void switchAfterTwoLongCopiesPausesBriefly() {
        completeTheQuorum(2, 40_000);

        assertThat(pausedWithin(TEN_MINUTES)).isLessThanOrEqualTo(Member.ELECTION_TIMEOUT);

        assertThat(cluster.deciding()).isEqualTo(Y);
    }

    @Test
    void pauseEndsOnceItsCopyTurnsOutLarge() {
        completeTheQuorum(0, 0);
        cluster.workUntil(() -> {
            cluster.perform(Kind.COMMAND, 0, Call.VOID.number());
            return cluster.waitsFor(0) == Wait.SWITCH;
        });

        cluster.member(2).makeCopiesLarge(1, 40_000);
        cluster.settle();

        assertThat(cluster.deciding()).isEqualTo(X);
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.NOTHING);
        assertThat(pausedWithin(TEN_MINUTES)).isLessThanOrEqualTo(Member.ELECTION_TIMEOUT);
        assertThat(cluster.deciding()).isEqualTo(Y);
    }

    private void completeTheQuorum(int largeCopies, int millisEach) {
        cluster.call(Call.VOID);
        cluster.redeploy(1, Y);
        cluster.stop(2);
        cluster.call(Call.VOID);
        cluster.start(2, Y);
        cluster.member(2).makeCopiesLarge(largeCopies, millisEach);
    }

    /** Lets commands arrive until the switch, and returns for how long the leader has taken none. */
    private int pausedWithin(int millis) {
        int paused = 0;
        for (int now = 0; now < millis && cluster.deciding().equals(X); now += STEP_MILLIS) {
            cluster.perform(Kind.COMMAND, 0, Call.VOID.number());
            step();
            paused += cluster.member(cluster.leader()).rules().mayTakeCommands() ? 0 : STEP_MILLIS;
        }
        return paused;
    }

    private void step() {
        List.of(0, 1, 2).forEach(member -> cluster.member(member).passTime(STEP_MILLIS));
        cluster.settle();
    }
}
