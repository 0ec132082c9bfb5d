package io.raftify.replication.agreement.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.agreement.Agreement;
import io.raftify.replication.agreement.Standing;
import io.raftify.replication.agreement.Wait;
import io.raftify.replication.agreement.simulation.Step.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Switches in which a member of the next build has yet to catch up. Member 0 leads with the old build. */
class CatchUpScriptTests {

    private static final Build X = new Build(1, 80, Build.ALL_FIELDS, false);
    private static final Build Y = new Build(2, 88, Build.ALL_FIELDS, false);
    private static final Build NEW_LOG_MESSAGE = new Build(2, 80, Build.ALL_FIELDS, false);

    /** The time that one command takes. */
    private static final int COMMAND_MILLIS = 100;

    private static final int SWITCH_MILLIS = 600_000;

    @Test
    void switchPausesBrieflyAlthoughAMemberStartsFarBehind() {
        for (int load : List.of(70, 85, 95)) {
            for (int backlogMillis : List.of(1_900, 5_000, 20_000)) {
                assertThat(pauseOfSwitch(load, backlogMillis))
                        .as("the pause at %d%% of the capacity, after a backlog of %d ms", load, backlogMillis)
                        .isLessThanOrEqualTo(Member.CATCH_UP_TRY);
            }
        }
    }

    /**
     * Member 2 completes the quorum of a harmless edit, and replays its backlog while calls arrive. Returns for how long commands pause.
     *
     * @param load in percent of the capacity
     */
    private static int pauseOfSwitch(int load, int backlogMillis) {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.call(Call.PLAIN);
        cluster.redeploy(1, NEW_LOG_MESSAGE);
        cluster.stop(2);
        for (int work = 0; work < backlogMillis; work += COMMAND_MILLIS) {
            cluster.call(Call.VOID);
        }
        cluster.start(2, NEW_LOG_MESSAGE);

        int paused = 0;
        int arrived = 0;
        for (int now = 0; now < SWITCH_MILLIS && cluster.deciding().equals(X); now += COMMAND_MILLIS) {
            passTime(cluster, COMMAND_MILLIS);
            paused += cluster.member(cluster.leader()).rules().mayTakeCommands() ? 0 : COMMAND_MILLIS;
            arrived += load;
            if (arrived >= 100) {
                arrived -= 100;
                cluster.perform(Kind.COMMAND, 0, Call.VOID.number());
            }
            cluster.settleWithout(2);
            applyOneCommand(cluster, 2);
        }
        assertThat(cluster.deciding()).isEqualTo(NEW_LOG_MESSAGE);
        return paused;
    }

    /** Marks and seals take no time. */
    private static void applyOneCommand(Script cluster, int number) {
        Member member = cluster.member(number);
        cluster.perform(Kind.REPLICATE, number, Integer.MAX_VALUE / 2);
        cluster.perform(Kind.HEAR, number, cluster.leader());
        long before = member.rules().lastCommand();
        while (member.rules().lastCommand() == before && member.apply(1)) {
            member.finishHash();
        }
        member.announce();
    }

    @Test
    void standbysDecideAlthoughTheirCopiesAreTooSlowForARead() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.call(Call.RESULT);
        for (int member : List.of(1, 2)) {
            restartBehind(cluster, member);
            cluster.member(member).slowDownWrites(3_000);
        }

        for (int now = 0; now < SWITCH_MILLIS && cluster.deciding().equals(X); now += 1_000) {
            passTime(cluster, 1_000);
            cluster.perform(Kind.COMMAND, 0, Call.RESULT.number());
            cluster.settle();
        }

        assertThat(cluster.deciding()).isEqualTo(Y);
    }

    @Test
    void switchDoesNotWaitForAVoterThatTheQuorumDoesNotNeed() {
        Script cluster = new Script(5, 0, X, NEW_LOG_MESSAGE);
        cluster.call(Call.PLAIN);
        restartBehind(cluster, 1);

        List.of(2, 3, 4).forEach(member -> cluster.redeploy(member, NEW_LOG_MESSAGE));

        assertThat(cluster.deciding()).isEqualTo(NEW_LOG_MESSAGE);
    }

    @Test
    void snapshotDuringTheReplayDoesNotCountAsCatchingUp() {
        Script cluster = rehearsalWithMemberTwoBehind();

        cluster.perform(Kind.SNAPSHOT, 2);
        cluster.settle();

        assertThat(cluster.member(2).snapshot().summary().lastSeal().mark()).isGreaterThanOrEqualTo(rehearsal(cluster));
        assertSwitchWaitsUntilMemberTwoHasCaughtUp(cluster);
    }

    @Test
    void snapshotOfTheLeaderDoesNotCountAsCatchingUp() {
        Script cluster = rehearsalWithMemberTwoBehind();
        Member behind = cluster.member(2);
        // The leader's snapshot replaces a copy that the member has not stored.
        behind.slowDownWrites(Member.HOUR);
        cluster.perform(Kind.FAIL_COMMAND, 2);
        cluster.call(Call.VOID);
        assertThat(behind.isWriting()).isTrue();
        behind.slowDownWrites(0);
        cluster.perform(Kind.SNAPSHOT, 0);
        cluster.settle();

        behind.install(cluster.member(0).snapshot());
        cluster.perform(Kind.SNAPSHOT, 2);
        cluster.settle();

        assertSwitchWaitsUntilMemberTwoHasCaughtUp(cluster);
    }

    @Test
    void copyIsNotUrgentForAMemberThatHasKeptTheRehearsedState() {
        Script cluster = rehearsalWithMemberTwoBehind();
        Agreement rules = cluster.member(2).rules();

        assertThat(rules.report().preparation().kept()).isZero();
        assertThat(rules.isRehearsing()).isFalse();
    }

    /** Member 2 has matched the seal of the rehearsal, but has not caught up. */
    private static Script rehearsalWithMemberTwoBehind() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.call(Call.PLAIN);
        cluster.redeploy(1, NEW_LOG_MESSAGE);
        restartBehind(cluster, 2);
        cluster.settle();
        assertThat(cluster.deciding()).isEqualTo(X);
        assertThat(cluster.standing(2)).isEqualTo(Standing.CONFIRMED);
        assertThat(rehearsal(cluster))
                .isPositive()
                .isLessThanOrEqualTo(cluster.member(2).rules().lastSeal().mark());
        return cluster;
    }

    private static void assertSwitchWaitsUntilMemberTwoHasCaughtUp(Script cluster) {
        assertThat(cluster.deciding()).isEqualTo(X);
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.NOTHING);

        cluster.member(2).timeOutCatchUp(false);
        cluster.settle();

        assertThat(cluster.deciding()).isEqualTo(NEW_LOG_MESSAGE);
    }

    /** Restarts a member with the second build. Its attempts to catch up then fail. */
    private static void restartBehind(Script cluster, int member) {
        cluster.perform(Kind.RESTART, member, 1);
        cluster.member(member).timeOutCatchUp(true);
    }

    private static long rehearsal(Script cluster) {
        return cluster.member(0).rules().report().preparation().rehearsal();
    }

    private static void passTime(Script cluster, int millis) {
        List.of(0, 1, 2).forEach(member -> cluster.member(member).passTime(millis));
    }
}
