package io.raftify.replication.agreement.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.agreement.Action;
import io.raftify.replication.agreement.Agreement;
import io.raftify.replication.agreement.Digest;
import io.raftify.replication.agreement.Entry;
import io.raftify.replication.agreement.Event;
import io.raftify.replication.agreement.Report;
import io.raftify.replication.agreement.Standing;
import io.raftify.replication.agreement.Summary;
import io.raftify.replication.agreement.Wait;
import io.raftify.replication.agreement.simulation.Step.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sequences in which the cluster serves without an operator, and the limits that keep its answers true while it does. */
class AvailabilityScriptTests {

    /** The result of {@link Call#RESULT} is the build's rule: a payment costs 80 with X and 88 with Y. */
    private static final Build X = new Build(1, 80, Build.ALL_FIELDS, false);

    private static final Build Y = new Build(2, 88, Build.ALL_FIELDS, false);
    private static final Build NEW_LOG_MESSAGE = new Build(2, 80, Build.ALL_FIELDS, false);

    // Commands that have reached nobody

    @Test
    void anotherBuildDecidesACommandThatHasReachedNobodyOnceTheLearnerIsBack() {
        Script cluster = new Script(3, 1, X, Y);
        int answered = cluster.call(Call.PLAIN);
        int unseen = cluster.commit(Call.RESULT);
        cluster.crash(0, 1, 2, 3);
        List.of(0, 1, 2).forEach(member -> cluster.start(member, Y));
        cluster.settle();
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.DECIDING_BUILD);

        cluster.start(3, Y);
        cluster.settle();

        assertThat(cluster.resolve(0, answered)).isZero();
        assertThat(cluster.resolve(0, unseen)).isEqualTo(88);
    }

    @Test
    void learnerThatHasAnsweredVouchesForAHarmlessEdit() {
        Script cluster = new Script(1, 1, X, NEW_LOG_MESSAGE);
        int pay = answerOnlyOnTheLearner(cluster, NEW_LOG_MESSAGE);

        assertThat(cluster.resolve(0, pay)).isEqualTo(80);
    }

    @Test
    void learnerThatHasAnsweredKeepsAChangedRuleFromDeciding() {
        Script cluster = new Script(1, 1, X, Y);
        int pay = answerOnlyOnTheLearner(cluster, Y);

        assertThat(cluster.resolve(0, pay)).isNull();
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.DECIDING_BUILD);
    }

    @Test
    void learnerThatHasAnsweredDoesNotVouchForOtherDetails() {
        Script cluster = new Script(1, 1, X, NEW_LOG_MESSAGE);
        cluster.member(0).changeDetails(38);
        int pay = answerOnlyOnTheLearner(cluster, NEW_LOG_MESSAGE);

        assertThat(cluster.resolve(0, pay)).isNull();
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.DECIDING_BUILD);
    }

    /** The only voter commits a payment, and returns with that build before it has run the payment. */
    private static int answerOnlyOnTheLearner(Script cluster, Build build) {
        int pay = cluster.commit(Call.RESULT);
        cluster.perform(Kind.APPLY, 1, 1);
        assertThat(cluster.resolve(1, pay)).isEqualTo(80);
        cluster.crash(0, 1);
        cluster.start(0, build);
        // The learner's state is confirmed, but only a voter can lead.
        cluster.start(1, X);
        cluster.workUntil(() -> cluster.member(0).rules().report().promise() != null);
        cluster.settle();
        return pay;
    }

    @Test
    void promiseBindsAMemberThatReturnsWithTheOldBuild() {
        Script cluster = new Script(3, 0, X, Y);
        int unseen = takeOverWhileMemberTwoGoesDown(cluster);

        cluster.start(2, X);
        cluster.perform(Kind.REPLICATE, 2, 100);
        cluster.perform(Kind.APPLY, 2, unseen);

        assertThat(cluster.resolve(2, unseen)).isNull();
        cluster.settle();
        assertThat(cluster.resolve(2, unseen)).isEqualTo(88);
    }

    @Test
    void memberWithAnEmptyDiskMayHaveForgottenAPromise() {
        Script cluster = new Script(3, 0, X, Y);
        int unseen = takeOverWhileMemberTwoGoesDown(cluster);
        cluster.perform(Kind.LOSE_DISK, 2);

        // The first run reads the takeover, but leaves no snapshot that would spare the second one the replay.
        cluster.start(2, Y);
        cluster.member(2).fallSick(Sickness.CANNOT_STORE);
        cluster.settle();
        cluster.crash(2);
        cluster.start(2, X);
        cluster.perform(Kind.REPLICATE, 2, 100);
        cluster.perform(Kind.APPLY, 2, unseen);

        assertThat(cluster.resolve(2, unseen)).isNull();
    }

    @Test
    void promiseLeavesNoGapInTheReplayRecord() {
        Script cluster = new Script(3, 0, X, Y);
        int pay = cluster.commit(Call.RESULT);
        cluster.perform(Kind.APPLY, 0, 1);
        assertThat(cluster.resolve(0, pay)).isEqualTo(80);
        cluster.perform(Kind.RESTART_ALL, 0, 1);
        cluster.settle();
        // Member 1 has promised. It now runs the payment and a later command with the old build, before any seal.
        cluster.perform(Kind.RESTART_ALL, 0, 0);
        cluster.perform(Kind.ELECT, 1);
        cluster.workUntil(() -> cluster.member(1).rules().mayTakeCommands());
        cluster.commit(Call.PLAIN);
        cluster.perform(Kind.APPLY, 1, 100);

        cluster.perform(Kind.RESTART_ALL, 0, 1);
        cluster.settle();

        assertThat(cluster.resolve(1, pay)).isNull();
    }

    @Test
    void leaderThatHasTakenOverStoresItsStateBeforeItTakesCommands() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.commit(Call.RESULT);
        cluster.perform(Kind.RESTART_ALL, 0, 1);
        cluster.member(0).slowDownWrites(1);
        cluster.settle();
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.SNAPSHOT);

        cluster.member(0).passTime(1);
        cluster.settle();

        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.NOTHING);
    }

    @Test
    void promiseDoesNotHideTheSnapshotThatAMemberHasLoaded() {
        Script cluster = new Script(3, 0, X);
        cluster.call(Call.PLAIN);
        Summary unsealed = cluster.member(0).rules().summary();
        Agreement rules = new Agreement("n1", X.id(), Member.ELECTION_TIMEOUT);
        rules.step(new Event.Promised(Agreement.NEVER));

        rules.step(new Event.Loaded(unsealed, State.INITIAL.digest(), State.INITIAL.digest(), false));

        assertThat(rules.mayExposeState()).isTrue();
    }

    @Test
    void oldBuildThatReturnsAfterThePromisesSealsItsOwnAnswers() {
        Script cluster = new Script(3, 0, X, Y);
        int unseen = cluster.commit(Call.RESULT);
        cluster.crash(0, 1, 2);
        cluster.start(0, Y);
        cluster.start(1, Y);
        cluster.settle();
        assertThat(cluster.member(0).rules().report().promise()).isNotNull();

        cluster.perform(Kind.RESTART_ALL, 0, 0);
        cluster.settle();

        assertThat(cluster.resolve(0, unseen)).isEqualTo(80);
    }

    /** Y decides a payment that has reached nobody. Member 2 makes its promise, and crashes before it reads the takeover. */
    private static int takeOverWhileMemberTwoGoesDown(Script cluster) {
        int unseen = cluster.commit(Call.RESULT);
        cluster.perform(Kind.RESTART_ALL, 0, 1);
        cluster.perform(Kind.ELECT, 0);
        cluster.workUntil(() -> cluster.times(Reached.TAKE_OVER_OF_UNSEEN_COMMANDS) > 0);
        cluster.crash(2);
        cluster.workUntil(() -> cluster.waitsFor(0) == Wait.NOTHING);
        assertThat(cluster.resolve(0, unseen)).isEqualTo(88);
        return unseen;
    }

    // Results that vary

    @Test
    void votersWithEqualStatesContinueOnceAllOfThemRun() {
        Script cluster = new Script(3, 0, X);
        cluster.commit(Call.VARYING_RESULT);
        cluster.perform(Kind.APPLY, 0, 1);
        cluster.commit(Call.PLAIN);
        cluster.crash(0);
        cluster.settle();
        assertThat(cluster.waitsFor(1)).isEqualTo(Wait.STATE);

        cluster.start(0, X);
        cluster.settle();

        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(80);
    }

    @Test
    void votersWithOtherStatesDoNotContinue() {
        Script cluster = new Script(3, 0, X);
        List.of(0, 1, 2).forEach(member -> cluster.perform(Kind.CHANGE_INPUT, member, member == 0 ? 1 : 2));
        cluster.commit(Call.INPUT_RESULT);
        cluster.perform(Kind.APPLY, 0, 1);
        cluster.commit(Call.PLAIN);
        // The crash loses the replay record, which would stop the member.
        cluster.perform(Kind.CRASH, 0, 1);
        cluster.perform(Kind.CHANGE_INPUT, 0, 3);
        cluster.start(0, X);
        cluster.perform(Kind.ELECT, 1);
        cluster.settle();

        assertThat(cluster.waitsFor(1)).isEqualTo(Wait.STATE);
    }

    @Test
    void doubtedStatesDoNotConfirmEachOther() {
        Script cluster = new Script(3, 0, X);
        cluster.call(Call.PLAIN);

        List.of(0, 1, 2).forEach(member -> cluster.member(member).step(new Event.Doubted()));
        cluster.settle();

        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.STATE);
    }

    // Switches

    @Test
    void harmlessEditStoresOnlyAfterTheSwitch() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        int command = cluster.call(Call.VOID);
        cluster.perform(Kind.RESTART, 1, 1);
        cluster.perform(Kind.RESTART, 2, 1);

        cluster.workUntil(() -> cluster.times(Reached.SWITCH) > 0);
        assertThat(cluster.member(1).snapshot().index()).isZero();
        assertThat(cluster.member(2).snapshot().index()).isZero();

        cluster.settle();
        List.of(1, 2).forEach(member -> cluster.member(member).passTime(2 * Member.ELECTION_TIMEOUT));
        cluster.settle();
        assertThat(cluster.member(1).snapshot().index()).isGreaterThan(command);
        assertThat(cluster.member(2).snapshot().index()).isGreaterThan(command);
    }

    @Test
    void idleLeaderThatCannotHoldSealsForARehearsal() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.call(Call.PLAIN);
        cluster.member(0).step(new Event.Runs(X.id(), false));

        cluster.redeploy(1, NEW_LOG_MESSAGE);
        cluster.redeploy(2, NEW_LOG_MESSAGE);

        assertThat(cluster.deciding()).isEqualTo(NEW_LOG_MESSAGE);
    }

    @Test
    void leaderSealsACommandThatIsOnItsWayWhenTheRehearsalEnds() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.call(Call.PLAIN);
        cluster.member(0).step(new Event.Runs(X.id(), false));
        cluster.redeploy(1, NEW_LOG_MESSAGE);
        cluster.perform(Kind.RESTART, 2, 1);
        cluster.workUntil(() -> rehearsal(cluster) != 0);
        cluster.settleWithout(2);
        cluster.perform(Kind.REPLICATE, 2, 100);
        for (int i = 0; i < 3; i++) {
            cluster.perform(Kind.APPLY, 2, 100);
            cluster.perform(Kind.HASH, 2);
        }
        cluster.perform(Kind.ANNOUNCE, 2);
        int pay = cluster.commit(Call.RESULT);

        cluster.perform(Kind.HEAR, 0, 2);

        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.SWITCH);
        cluster.settle();
        assertThat(cluster.resolve(1, pay)).isEqualTo(80);
    }

    @Test
    void copyCountsForASwitchOnlyOnceItIsStored() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.call(Call.RESULT);
        cluster.perform(Kind.RESTART, 1, 1);
        Member canary = cluster.member(1);
        canary.slowDownWrites(1);
        cluster.settle();
        assertThat(cluster.standing(1)).isEqualTo(Standing.CONFIRMED);
        assertThat(canary.rules().report().preparation().replays()).isFalse();

        canary.passTime(1);
        cluster.settle();

        assertThat(canary.rules().report().preparation().replays()).isTrue();
    }

    @Test
    void commandsDoNotPauseAfterARehearsalThatWasTooSlow() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.call(Call.PLAIN);
        cluster.redeploy(1, NEW_LOG_MESSAGE);
        cluster.perform(Kind.RESTART, 2, 1);
        cluster.workUntil(() -> rehearsal(cluster) != 0);
        long first = rehearsal(cluster);

        cluster.perform(Kind.TIME_OUT, 0);
        cluster.workUntil(() -> rehearsal(cluster) != first);

        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.NOTHING);
        cluster.settle();
        assertThat(cluster.deciding()).isEqualTo(NEW_LOG_MESSAGE);
    }

    private static long rehearsal(Script cluster) {
        return cluster.member(0).rules().report().preparation().rehearsal();
    }

    @Test
    void switchEndsAlthoughASnapshotTakesMinutes() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.call(Call.PLAIN);
        for (int member = 1; member < 3; member++) {
            cluster.perform(Kind.RESTART, member, 1);
            cluster.member(member).slowDownWrites(90_000);
        }

        payUntilTheSwitch(cluster);

        assertThat(cluster.deciding()).isEqualTo(Y);
    }

    /** Calls a command in each second, for at most an hour. */
    private static void payUntilTheSwitch(Script cluster) {
        for (int second = 0; second < 3_600 && cluster.deciding().equals(X); second++) {
            List.of(0, 1, 2).forEach(member -> cluster.member(member).passTime(1_000));
            cluster.perform(Kind.COMMAND, 0, Call.RESULT.number());
            cluster.settle();
        }
    }

    @Test
    void heldStateIsTakenOverWithoutAWordFromASickLeader() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.redeploy(1, NEW_LOG_MESSAGE);
        cluster.stop(2);
        cluster.call(Call.PLAIN);
        int held = cluster.commit(Call.RESULT);
        cluster.member(0).fallSick(Sickness.STUCK);
        cluster.start(2, NEW_LOG_MESSAGE);
        cluster.perform(Kind.ELECT, 1);
        cluster.settle();

        assertThat(cluster.resolve(1, held)).isEqualTo(80);
    }

    @Test
    void leaderServesAlthoughTheSnapshotOfItsTakeOverHangs() {
        Script cluster = new Script(1, 1, X, NEW_LOG_MESSAGE);
        cluster.call(Call.RESULT);
        cluster.crash(0);
        cluster.member(0).slowDownWrites(Member.HOUR);
        cluster.start(0, NEW_LOG_MESSAGE);
        cluster.settle();
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.SNAPSHOT);

        cluster.member(0).passTime(Member.ELECTION_TIMEOUT + 1);

        assertThat(cluster.resolve(0, cluster.call(Call.RESULT))).isEqualTo(80);
    }

    @Test
    void leaderOfTheOldBuildWritesNoSnapshotWhileCommandsPause() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.redeploy(1, NEW_LOG_MESSAGE);
        cluster.stop(2);
        cluster.call(Call.RESULT);
        cluster.member(0).slowDownWrites(Member.HOUR);
        cluster.start(2, NEW_LOG_MESSAGE);

        cluster.workUntil(() -> cluster.waitsFor(0) == Wait.SWITCH);

        assertThat(cluster.member(0).isWriting()).isFalse();
    }

    @Test
    void noSnapshotCompetesWithTheCallsThatAHarmlessSwitchHasDelayed() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.redeploy(1, NEW_LOG_MESSAGE);
        cluster.stop(2);
        cluster.call(Call.RESULT);
        List<Member> members = List.of(cluster.member(0), cluster.member(1), cluster.member(2));
        members.forEach(member -> member.slowDownWrites(Member.HOUR));

        cluster.start(2, NEW_LOG_MESSAGE);
        cluster.settle();

        assertThat(cluster.deciding()).isEqualTo(NEW_LOG_MESSAGE);
        assertThat(members).noneMatch(Member::isWriting);

        members.forEach(member -> member.passTime(2 * Member.ELECTION_TIMEOUT));

        assertThat(members).extracting(Member::isWriting).containsExactly(false, true, true);
    }

    @Test
    void switchGoesToTheVoterThatHasRunLongest() {
        for (int canary = 1; canary < 3; canary++) {
            Script cluster = new Script(3, 0, X, Y);
            cluster.call(Call.PLAIN);

            for (int member : List.of(canary, 3 - canary)) {
                cluster.stop(member);
                cluster.call(Call.PLAIN);
                cluster.start(member, Y);
                cluster.settle();
            }

            assertThat(cluster.deciding()).isEqualTo(Y);
            assertThat(cluster.leader()).isEqualTo(canary);
        }
    }

    @Test
    void stoppingMemberThatIsElectedHandsOver() {
        Script cluster = new Script(3, 0, X);
        cluster.member(1).step(new Event.Leaving(true));
        cluster.perform(Kind.ELECT, 1);
        cluster.settle();

        assertThat(cluster.leader()).isNotEqualTo(1);
        assertThat(cluster.resolve(0, cluster.call(Call.RESULT))).isEqualTo(80);
    }

    // Copies and loads

    @Test
    void memberReturnsToTheStateThatItHasSetAsideWhenItsLastSourceIsLost() {
        Agreement source = new Agreement("n0", X.id(), Member.ELECTION_TIMEOUT);
        Agreement rules = new Agreement("n1", Y.id(), Member.ELECTION_TIMEOUT);
        State.Hash digest = State.INITIAL.digest(0, 0);
        source.step(new Event.Loaded(Summary.INITIAL, digest, digest, false));
        rules.step(new Event.Loaded(Summary.INITIAL, digest, digest, false));
        rules.step(new Event.Voters(List.of("n0", "n1", "n2")));
        rules.step(new Event.Heard(source.report()));
        rules.step(applied(1, new Entry.Command(X.id())));
        rules.step(applied(2, new Entry.Mark(false)));
        rules.step(new Event.Captured(2, digest.withOtherDetails()));
        rules.step(applied(3, new Entry.Command(X.id())));
        rules.step(applied(4, new Entry.Seal(2, digest, X.id())));
        rules.step(new Event.PassedOver(new Entry(5, 1, new Entry.Command(X.id()), null)));
        assertThat(rules.mayResume()).isFalse();

        rules.step(new Event.Silent("n0"));
        rules.step(new Event.CopyFailed());
        assertThat(rules.mayResume()).isTrue();
        rules.step(new Event.Resumed());

        assertThat(rules.lastCommand()).isEqualTo(3);
        assertThat(rules.mayExpose(1)).isTrue();
        assertThat(rules.mayExpose(3)).as("the command after the mark").isFalse();
    }

    private static Event applied(long index, Entry.Content content) {
        return new Event.Applied(new Entry(index, 1, content, null), 0, 0, false, false);
    }

    @Test
    void memberCopiesFromAFollowerUntilThatFails() {
        Script cluster = new Script(3, 0, X);
        Agreement rules = cluster.member(1).rules();
        long index = rules.report().index();

        assertThat(rules.step(new Event.Failed())).containsExactly(new Action.RequestCopy("n2", index));
        assertThat(rules.step(new Event.CopyFailed())).containsExactly(new Action.RequestCopy("n0", index));
    }

    @Test
    void onlyAReplacedBuildWithASmallStatePassesOverAFollowerThatIsBehind() {
        assertThat(copiesFromTheLeader(NEW_LOG_MESSAGE, true)).isTrue();
        assertThat(copiesFromTheLeader(NEW_LOG_MESSAGE, false)).isFalse();
        assertThat(copiesFromTheLeader(X, true)).isFalse();
    }

    /** Member 0 runs X and needs a copy. The other follower has not reported the last seal. */
    private static boolean copiesFromTheLeader(Build others, boolean smallState) {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.call(Call.PLAIN);
        cluster.redeploy(1, others);
        cluster.redeploy(2, others);
        cluster.perform(Kind.ELECT, 1);
        cluster.settle();
        Report beforeTheSeal = cluster.member(2).rules().report();
        cluster.member(1).step(new Event.ComparisonDue());
        cluster.settle();
        Agreement rules = cluster.member(0).rules();
        rules.step(new Event.Heard(beforeTheSeal));
        rules.step(new Event.Runs(X.id(), smallState));

        return rules.step(new Event.Failed())
                .contains(new Action.RequestCopy("n1", rules.report().index()));
    }

    @Test
    void stateThatAnotherBuildHasOnlyConvertedIsConfirmedAfterARollback() {
        Digest original = State.INITIAL.digest(0, 0);
        Digest converted = State.INITIAL.digest(0, 1);
        Agreement canary = new Agreement("n1", Y.id(), Member.ELECTION_TIMEOUT);
        canary.step(new Event.Loaded(Summary.INITIAL, original, converted, false));
        Agreement rolledBack = new Agreement("n1", X.id(), Member.ELECTION_TIMEOUT);
        Agreement withLessData = new Agreement("n1", X.id(), Member.ELECTION_TIMEOUT);

        rolledBack.step(new Event.Loaded(canary.summary(), converted, original, false));
        withLessData.step(new Event.Loaded(canary.summary(), converted, State.INITIAL.digest(0, 2), false));

        assertThat(rolledBack.standing()).isEqualTo(Standing.CONFIRMED);
        assertThat(rolledBack.report().complete()).isTrue();
        assertThat(withLessData.mayExposeState()).isFalse();
    }
}
