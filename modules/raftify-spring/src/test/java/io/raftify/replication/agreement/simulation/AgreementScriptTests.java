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
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Sequences of ordinary events in which answers were once taken back, or in which a healthy cluster stopped. */
class AgreementScriptTests {

    /** The result of {@link Call#RESULT} is the build's rule: a payment costs 80 with X, 88 with Y and 95 with Z. */
    private static final Build X = new Build(1, 80, Build.ALL_FIELDS, false);

    private static final Build Y = new Build(2, 88, Build.ALL_FIELDS, false);
    private static final Build Z = new Build(3, 95, Build.ALL_FIELDS, false);
    private static final Build NEW_LOG_MESSAGE = new Build(2, 80, Build.ALL_FIELDS, false);
    private static final Build WITHOUT_FIELD = new Build(2, 80, 0b10, false);

    @Test
    void resolveWaitsForTheBuildThatMayHaveAnswered() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        int pay = cluster.commit(Call.RESULT);
        cluster.crash(0, 2);
        cluster.start(2, Y);
        cluster.settle();

        assertThat(cluster.resolve(1, pay)).isNull();
        assertThat(cluster.resolve(2, pay)).isNull();
        assertThat(cluster.waitsFor(1)).isEqualTo(Wait.DECIDING_BUILD);

        cluster.start(0, X);
        cluster.settle();

        assertThat(cluster.resolve(1, pay)).isEqualTo(80);
        assertThat(cluster.deciding()).isEqualTo(Y);
    }

    @Test
    void resolveStaysTrueIfTheLostLeaderHeldItsAnswer() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        cluster.stop(2);
        int pay = cluster.commit(Call.RESULT);
        cluster.perform(Kind.APPLY, 0, 1);
        assertThat(cluster.resolve(0, pay)).isNull();
        cluster.crash(0);
        cluster.start(2, Y);
        cluster.perform(Kind.ELECT, 1);
        cluster.settle();

        assertThat(cluster.resolve(1, pay)).isEqualTo(88);

        cluster.start(0, X);
        cluster.settle();

        assertThat(cluster.resolve(0, pay)).isEqualTo(88);
    }

    @Test
    void queryOfTheLastOldMemberSurvivesItsDisk() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        cluster.stop(2);
        cluster.call(Call.VOID);
        Long shown = cluster.value(0);
        cluster.perform(Kind.LOSE_DISK, 0);
        cluster.start(2, Y);
        cluster.settle();

        assertThat(shown).isNotNull();
        assertThat(cluster.value(1)).isEqualTo(shown);
        assertThat(cluster.value(2)).isEqualTo(shown);
    }

    @Test
    void clusterWaitsForTheOldBuildIfItsDiskIsLostBeforeAnyCopy() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        cluster.crash(2);
        cluster.call(Call.PLAIN);
        cluster.commit(Call.VOID);
        // Member 1 stores the log, but is too slow to apply it.
        for (int i = 0; i < 3; i++) {
            cluster.settleWithout(1);
            cluster.perform(Kind.REPLICATE, 1, 10);
        }
        cluster.perform(Kind.QUERY, 0);
        long shown = cluster.member(0).lastAnswer().value();
        assertThat(cluster.member(0).answeredQueries()).isOne();
        cluster.perform(Kind.LOSE_DISK, 0);
        cluster.start(2, Y);
        cluster.start(0, Y);
        cluster.settle();

        assertThat(cluster.value(1)).isNull();
        assertThat(cluster.waitsFor(1)).isEqualTo(Wait.DECIDING_BUILD);

        cluster.crash(0);
        cluster.start(0, X);
        cluster.settle();

        assertThat(cluster.value(1)).isEqualTo(shown);
    }

    @Test
    void retryGetsTheFirstResultFromEveryLeaderAlthoughTheStatesAreEqual() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        int pay = cluster.call(Call.RESULT);
        assertThat(cluster.resolve(0, pay)).isEqualTo(80);
        cluster.redeploy(2, Y);
        cluster.redeploy(0, Y);

        for (int member = 0; member < 3; member++) {
            cluster.perform(Kind.TRANSFER, member);
            cluster.settle();
            assertThat(cluster.leader()).isEqualTo(member);
            assertThat(cluster.resolve(member, pay)).isEqualTo(80);
        }
        assertThat(cluster.resolve(cluster.leader(), cluster.call(Call.RESULT))).isEqualTo(88);
    }

    @Test
    void canaryThatIsRolledBackDoesNotShowTheFieldThatItDropped() {
        Script cluster = new Script(5, 0, X, WITHOUT_FIELD);
        cluster.call(Call.FIRST_FIELD);
        long data = cluster.member(0).state().first().value();
        cluster.redeploy(3, WITHOUT_FIELD);
        cluster.redeploy(4, WITHOUT_FIELD);
        cluster.perform(Kind.SNAPSHOT, 4);
        cluster.settle();
        cluster.cutOff(3, 4);
        cluster.crash(4);
        cluster.start(4, X);
        cluster.settle();

        assertThat(cluster.member(4).state().first().value()).isZero();
        assertThat(cluster.member(4).rules().mayExposeState()).isFalse();

        cluster.cutOff();

        assertThat(cluster.query(4)).extracting(state -> state.first().value()).isEqualTo(data);
    }

    @Test
    void harmlessEditSurvivesTheLossOfTheLastOldMember() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.redeploy(1, NEW_LOG_MESSAGE);
        cluster.stop(2);
        int answered = cluster.call(Call.RESULT);
        cluster.commit(Call.VOID);
        cluster.crash(0);
        cluster.start(2, NEW_LOG_MESSAGE);
        cluster.settle();

        assertThat(cluster.waitsFor(2)).isEqualTo(Wait.NOTHING);
        assertThat(cluster.resolve(2, answered)).isEqualTo(80);
        assertThat(cluster.resolve(2, cluster.call(Call.PLAIN))).isNotNull();
        assertThat(cluster.times(Reached.TAKE_OVER_BY_WHO_ANSWERED)).isZero();
    }

    @Test
    void formerLeaderContinuesWithAHarmlessEditAfterAllHaveCrashed() {
        Script cluster = new Script(3, 0, X, NEW_LOG_MESSAGE);
        cluster.call(Call.VOID);
        Long shown = cluster.value(0);
        cluster.crash(0, 1, 2);
        cluster.start(0, NEW_LOG_MESSAGE);
        cluster.start(1, NEW_LOG_MESSAGE);
        cluster.perform(Kind.ELECT, 1);
        cluster.settle();

        assertThat(cluster.value(1)).isNotNull().isEqualTo(shown);
        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(80);
        assertThat(cluster.times(Reached.TAKE_OVER_BY_WHO_ANSWERED)).isOne();
    }

    @Test
    void formerLeaderDoesNotContinueOverACommandThatOnlyAFollowerHasAnswered() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.call(Call.PLAIN);
        int pay = cluster.commit(Call.RESULT);
        cluster.perform(Kind.APPLY, 2, 1);
        assertThat(cluster.resolve(2, pay)).isEqualTo(80);
        cluster.crash(0, 1, 2);
        cluster.start(0, Y);
        cluster.start(1, Y);
        cluster.settle();

        assertThat(cluster.resolve(0, pay)).isNull();
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.DECIDING_BUILD);
    }

    @Test
    void replacedBuildDoesNotDecideAgainWhenAThirdRollsOut() {
        Script cluster = new Script(3, 0, X, Y, Z);
        cluster.call(Call.PLAIN);
        cluster.redeploy(1, Y);
        cluster.redeploy(2, Y);
        assertThat(cluster.deciding()).isEqualTo(Y);
        cluster.redeploy(1, Z);
        cluster.perform(Kind.ELECT, 0);
        cluster.settle();

        assertThat(cluster.resolve(0, cluster.call(Call.RESULT))).isEqualTo(88);

        cluster.stop(2);

        assertThat(cluster.deciding()).isEqualTo(Z);
        assertThat(cluster.resolve(0, cluster.call(Call.RESULT))).isEqualTo(95);
    }

    @Test
    void canaryDoesNotDecideAfterAllHaveStopped() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.call(Call.RESULT);
        cluster.redeploy(1, Y);
        for (int member = 0; member < 3; member++) {
            cluster.member(member).shutDown();
        }
        cluster.start(0, X);
        cluster.start(1, Y);
        cluster.perform(Kind.ELECT, 1);
        cluster.settle();

        assertThat(cluster.leader()).isZero();
        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(80);

        cluster.redeploy(1, X);

        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(80);
    }

    @Test
    void removalOfTheLastOldVoterWaitsUntilAnotherHasTheState() {
        Script cluster = new Script(2, 0, X, Y);
        cluster.redeploy(1, Y);
        int pay = cluster.commit(Call.RESULT);
        cluster.perform(Kind.REMOVE, 0);
        cluster.settleWithout(1);

        assertThat(cluster.isVoter(0)).isTrue();
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.DEPARTURE);

        cluster.settle();

        assertThat(cluster.isVoter(0)).isFalse();
        assertThat(cluster.resolve(1, pay)).isEqualTo(80);
        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(88);
    }

    @Test
    void transferToACanaryIsRefusedWithoutAnElection() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.call(Call.PLAIN);
        cluster.redeploy(1, Y);
        long term = cluster.term();
        cluster.perform(Kind.TRANSFER, 1);
        cluster.settle();

        assertThat(cluster.term()).isEqualTo(term);

        cluster.perform(Kind.TRANSFER, 2);
        cluster.settle();

        assertThat(cluster.leader()).isEqualTo(2);
        assertThat(cluster.term()).isEqualTo(term + 1);
    }

    @Test
    void learnersCopyFromASingleVoterInsteadOfStoppingIt() {
        Script cluster = new Script(1, 2, X);
        cluster.perform(Kind.CHANGE_INPUT, 1, 7);
        cluster.perform(Kind.CHANGE_INPUT, 2, 7);
        cluster.call(Call.INPUT_VOID);
        Long shown = cluster.value(0);
        cluster.perform(Kind.COMPARE, 0);
        cluster.settle();

        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.NOTHING);
        assertThat(cluster.value(1)).isNotNull().isEqualTo(shown);
        assertThat(cluster.value(2)).isEqualTo(shown);
    }

    @Test
    void reorderedSettingThatIsPartOfTheBuildShowsNoWrongQueryOrEvent() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        cluster.commit(Call.VOID);
        int pay = cluster.commit(Call.RESULT);
        cluster.perform(Kind.APPLY, 1, 2);

        assertThat(cluster.member(1).rules().mayExpose(pay)).isFalse();
        assertThat(cluster.value(1)).isNotNull().isEqualTo(cluster.value(0));
        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(80);
    }

    @Test
    void reorderedSettingThatIsNotRecognizedCostsACopyWhileCallsContinue() {
        Script cluster = new Script(3, 0, X);
        cluster.perform(Kind.CHANGE_INPUT, 1, 7);
        cluster.perform(Kind.CHANGE_INPUT, 2, 7);
        int first = cluster.call(Call.INPUT_RESULT);
        int second = cluster.call(Call.INPUT_RESULT);

        assertThat(cluster.leader()).isZero();
        assertThat(cluster.resolve(1, first)).isZero();
        assertThat(cluster.resolve(2, second)).isZero();
        assertThat(cluster.value(1)).isNotNull().isEqualTo(cluster.value(0));
    }

    @Test
    void memberThatReplaysAClockReadingLaterCopiesFromItsPeers() {
        Script cluster = new Script(3, 0, X);
        int beforeDeadline = cluster.call(Call.INPUT_RESULT);
        cluster.crash(2);
        cluster.perform(Kind.CHANGE_INPUT, 2, 1);
        cluster.start(2, X);
        cluster.settle();

        assertThat(cluster.standing(2)).isEqualTo(Standing.CONFIRMED);
        assertThat(cluster.resolve(2, beforeDeadline)).isZero();
        assertThat(cluster.value(2)).isNotNull().isEqualTo(cluster.value(0));
        assertThat(cluster.times(Reached.GAP_WITHIN_ONE_BUILD)).isZero();
    }

    @Test
    void leaderWhoseStateWasChangedOutsideACommandIsOutvoted() {
        Script cluster = new Script(3, 0, X);
        cluster.call(Call.PLAIN);
        Long shown = cluster.value(1);
        cluster.perform(Kind.TAMPER, 0, 1);
        cluster.perform(Kind.COMPARE, 0);
        cluster.settle();

        assertThat(cluster.leader()).isNotZero();
        assertThat(cluster.value(0)).isNotNull().isEqualTo(shown);
    }

    @Test
    void oldBuildContinuesIfTheSwitchTakesTooLong() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        cluster.call(Call.VOID);
        cluster.perform(Kind.REDEPLOY, 2, 1);
        cluster.commit(Call.VOID);

        cluster.workUntil(() -> cluster.waitsFor(0) == Wait.SWITCH);
        cluster.settleWithout(2);
        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.SWITCH);

        cluster.member(0).passTime(2 * Member.ELECTION_TIMEOUT);

        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(80);

        cluster.member(0).passTime(17 * Member.ELECTION_TIMEOUT);
        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(80);

        cluster.member(0).passTime(Member.ELECTION_TIMEOUT);
        cluster.settle();

        assertThat(cluster.resolve(1, cluster.call(Call.RESULT))).isEqualTo(88);
    }

    @Test
    void leaderServesWhileTheVoteWaitsForAStoppedVoter() {
        Script cluster = new Script(3, 0, X);
        cluster.crash(2);
        cluster.perform(Kind.TAMPER, 1, 1);
        cluster.perform(Kind.COMPARE, 0);
        cluster.settle();

        assertThat(cluster.waitsFor(0)).isEqualTo(Wait.VOTES);
        assertThat(cluster.resolve(0, cluster.call(Call.RESULT))).isEqualTo(80);
        assertThat(cluster.value(1)).isNull();

        cluster.start(2, X);
        cluster.settle();

        assertThat(cluster.value(1)).isNotNull().isEqualTo(cluster.value(0));
    }

    @Test
    void leaderThatCopiesAtItsOwnMarkAndDropsDataMarksAgain() {
        Script cluster = new Script(1, 1, X, WITHOUT_FIELD);
        cluster.call(Call.FIRST_FIELD);
        cluster.perform(Kind.COMPARE, 0);
        cluster.settle();
        Long shown = cluster.value(0);
        cluster.member(0).shutDown();
        cluster.start(0, WITHOUT_FIELD);
        cluster.perform(Kind.TAMPER, 0, 1);
        cluster.settle();

        assertThat(cluster.deciding()).isEqualTo(WITHOUT_FIELD);
        assertThat(cluster.times(Reached.COPY)).isPositive();
        assertThat(cluster.value(0)).isNotNull().isEqualTo(shown);
    }

    @Test
    void memberThatCompletesAQuorumIsReadyOnlyWhenTheNewBuildCanContinue() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        assertThat(cluster.member(1).rules().isReady()).isTrue();
        cluster.stop(2);
        cluster.call(Call.RESULT);
        cluster.start(2, Y);
        cluster.perform(Kind.REPLICATE, 2, 100);
        for (int i = 0; i < 10; i++) {
            cluster.perform(Kind.APPLY, 2, 100);
            cluster.perform(Kind.HASH, 2);
        }
        cluster.perform(Kind.HEAR, 2, 0);
        cluster.perform(Kind.HEAR, 2, 1);

        assertThat(cluster.member(2).rules().isReady()).isFalse();

        cluster.settle();

        assertThat(cluster.member(2).rules().isReady()).isTrue();
        assertThat(cluster.deciding()).isEqualTo(Y);
    }

    @Test
    void firstCommandDecidesTheBuildAlthoughItOvertakesASeal() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.perform(Kind.COMPARE, 0);
        cluster.perform(Kind.REPLICATE, 1, 1);
        cluster.perform(Kind.APPLY, 0, 1);
        cluster.perform(Kind.APPLY, 1, 1);
        cluster.perform(Kind.HASH, 1);
        cluster.perform(Kind.ANNOUNCE, 1);
        cluster.perform(Kind.HEAR, 0, 1);
        cluster.commit(Call.RESULT);
        cluster.perform(Kind.HASH, 0);
        cluster.settle();

        assertThat(cluster.member(1).rules().lastSeal().mark()).isPositive();
        assertThat(cluster.member(1).rules().deciding()).isEqualTo(X.id());
    }

    @Test
    void memberThatContradictsANoteAsksForASealWithoutAQuery() {
        Script cluster = new Script(3, 0, X);
        cluster.perform(Kind.COMPARE, 0);
        cluster.settle();
        cluster.perform(Kind.CHANGE_INPUT, 1, 7);
        int beforeAnyCopy = cluster.call(Call.INPUT_RESULT);
        assertThat(cluster.resolve(1, beforeAnyCopy)).isZero();

        int afterACopy = cluster.call(Call.INPUT_RESULT);
        assertThat(cluster.resolve(1, afterACopy)).isZero();
    }

    @Test
    void followerComparesAnErraticCommandBeforeItAnswersAQuery() {
        Script cluster = new Script(3, 0, true, X);
        cluster.perform(Kind.CHANGE_INPUT, 1, 7);
        cluster.call(Call.INPUT_VOID);

        assertThat(cluster.value(1)).isNotNull().isEqualTo(cluster.value(0));
    }

    @Test
    void followerComparesTheNoteOfAReadIndexBeforeItAnswersAQuery() {
        Script cluster = new Script(3, 0, X);
        cluster.perform(Kind.CHANGE_INPUT, 1, 7);
        cluster.commit(Call.INPUT_RESULT);
        List.of(0, 1, 2).forEach(member -> cluster.perform(Kind.APPLY, member, 1));
        Entry.Note answered = Objects.requireNonNull(cluster.member(0).rules().note());
        assertThat(cluster.member(1).rules().mayServeReadersAfter(answered)).isFalse();
        assertThat(cluster.member(2).rules().mayServeReadersAfter(answered)).isTrue();

        List.of(1, 2).forEach(member -> cluster.member(member).step(new Event.LeaderAnswered(answered)));

        assertThat(cluster.member(2).rules().mayServeReaders()).isTrue();
        assertThat(cluster.value(1)).isNotNull().isEqualTo(cluster.value(0));
    }

    @Test
    void voteOnAnErraticCommandDoesNotWaitForAStoppedVoter() {
        Script cluster = new Script(3, 0, true, X);
        cluster.crash(2);
        cluster.perform(Kind.CHANGE_INPUT, 1, 7);
        cluster.call(Call.INPUT_VOID);

        assertThat(cluster.value(1)).isNotNull().isEqualTo(cluster.value(0));
    }

    @Test
    void transferToAVoterWithAnotherDigestIsRefused() {
        Script cluster = new Script(3, 0, X);
        cluster.crash(2);
        cluster.perform(Kind.TAMPER, 1, 1);
        assertThat(cluster.member(0).rules().mayTransferTo("n1")).isTrue();
        cluster.perform(Kind.COMPARE, 0);
        cluster.settle();

        assertThat(cluster.member(0).rules().mayTransferTo("n1")).isFalse();
    }

    @Test
    void transferToACanaryIsRefusedWhileTheFirstCommandIsOnItsWay() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        cluster.commit(Call.RESULT);

        assertThat(cluster.member(0).rules().mayTransferTo("n1")).isFalse();
        assertThat(cluster.member(0).rules().mayTransferTo("n2")).isTrue();
    }

    @Test
    void transferToAVoterThatLeavesIsRefused() {
        Script cluster = new Script(3, 0, X);
        cluster.member(1).step(new Event.Leaving(true));
        cluster.settle();

        assertThat(cluster.member(0).rules().mayTransferTo("n1")).isFalse();
        assertThat(cluster.member(0).rules().mayTransferTo("n2")).isTrue();
    }

    @Test
    void successorOfTheLastOldVoterDoesNotHandBackWhileThatLeaves() {
        Script cluster = new Script(2, 0, X, Y);
        cluster.call(Call.RESULT);
        cluster.redeploy(1, Y);
        cluster.member(0).step(new Event.Leaving(true));
        cluster.settle();
        long term = cluster.term();
        cluster.perform(Kind.ELECT, 1);
        cluster.settle();

        assertThat(cluster.term()).isEqualTo(term + 1);
        assertThat(cluster.waitsFor(1)).isEqualTo(Wait.DEPARTURE);

        cluster.member(0).step(new Event.Leaving(false));
        cluster.settle();

        assertThat(cluster.resolve(0, cluster.call(Call.RESULT))).isEqualTo(80);
    }

    @Test
    void memberThatCannotReadItsSnapshotDoesNotRelyOnAReplacedBuild() {
        Agreement rules = new Agreement("n1", Z.id(), Member.ELECTION_TIMEOUT);
        rules.step(new Event.Loaded(Summary.INITIAL, State.INITIAL.digest(), null, false));
        rules.step(new Event.Voters(List.of("n0", "n1", "n2")));
        rules.step(new Event.Heard(new Report(
                "n2",
                X.id(),
                Standing.CONFIRMED,
                9,
                2,
                7,
                5,
                true,
                true,
                null,
                false,
                Report.Claim.NONE,
                false,
                Wait.DECIDING_BUILD,
                new Report.Preparation(false, 0, 0),
                null)));

        assertThat(rules.canContinueWithout(List.of("n1"))).isFalse();
    }

    @Test
    void leaderThatCannotHoldAnswersAtOnce() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.member(0).step(new Event.Runs(X.id(), false));
        cluster.call(Call.PLAIN);
        cluster.redeploy(1, Y);
        cluster.stop(2);
        int pay = cluster.commit(Call.RESULT);
        cluster.perform(Kind.APPLY, 0, 1);

        assertThat(cluster.resolve(0, pay)).isEqualTo(80);
    }

    @Test
    void gateDoesNotStayOpenForAHeldCommandOrForAnotherBuild() {
        Script cluster = new Script(3, 0, X, Y);
        Entry.Command command = new Entry.Command(X.id());
        cluster.call(Call.PLAIN);
        cluster.redeploy(1, Y);
        assertThat(cluster.member(0).rules().staysOpenAfter(command)).isTrue();
        assertThat(cluster.member(1).rules().staysOpenAfter(command)).isFalse();
        cluster.stop(2);

        assertThat(cluster.member(0).rules().staysOpenAfter(command)).isFalse();
    }

    @Test
    void singleMemberKeepsWhatItAnsweredAfterATakeoverWhenItIsRolledBack() {
        Script cluster = new Script(1, 0, X, Y);
        cluster.call(Call.PLAIN);
        int pay = cluster.commit(Call.RESULT);
        cluster.crash(0);
        cluster.start(0, Y);
        cluster.settle();
        assertThat(cluster.resolve(0, pay)).isEqualTo(88);
        cluster.crash(0);
        cluster.start(0, X);
        cluster.settle();

        assertThat(cluster.resolve(0, pay)).isEqualTo(88);
    }

    @Test
    void memberLearnsItsBuildBeforeTheFirstCommand() {
        Agreement rules = started();
        rules.step(new Event.Runs(Y.id(), true));
        rules.step(applied(1, Y.id(), null));

        assertThat(rules.mayExpose(1)).isTrue();
        assertThat(rules.report().build()).isEqualTo(Y.id());
    }

    @Test
    void commandOfAnEarlierReleaseConfirmsEveryBuild() {
        Agreement rules = started();
        rules.step(applied(1, Y.id(), null));
        assertThat(rules.mayExpose(1)).isFalse();
        rules.step(applied(5, Agreement.NONE, null));

        assertThat(rules.mayExpose(5)).isTrue();
        assertThat(rules.deciding()).isEqualTo(Agreement.NONE);
    }

    @Test
    void doubtedSnapshotOfAnEarlierReleaseStaysBehindTheGate() {
        Agreement rules = started();
        rules.step(new Event.Doubted());

        assertThat(rules.mayExposeState()).isFalse();
    }

    @Test
    void stateOfAnEarlierReleaseThatLacksDataNeedsASealBeforeCommands() {
        Agreement rules = new Agreement("n1", X.id(), Member.ELECTION_TIMEOUT);
        rules.step(
                new Event.Loaded(Summary.INITIAL, State.INITIAL.tamper(0, 1).digest(), State.INITIAL.digest(), false));
        rules.step(new Event.Voters(List.of("n1")));
        rules.step(new Event.Elected(1));

        assertThat(rules.step(new Event.Applied(new Entry(1, 1, new Entry.Blank(), null), 0, 0, false, false)))
                .contains(new Action.Append(new Entry.Mark(false)));
        assertThat(rules.mayTakeCommands()).isFalse();
        assertThat(rules.mayTransferTo("n1")).isFalse();
    }

    /** A requested snapshot waits while a comparison is under way, and the mark of a deposed leader may never be committed. */
    @Test
    void comparisonEndsWithTheTermOfTheLeaderThatBeganIt() {
        Agreement rules = started();
        Digest digest = State.INITIAL.digest();
        rules.step(new Event.Voters(List.of("n1")));
        rules.step(new Event.Applied(new Entry(1, 1, new Entry.Mark(false), null), 0, 0, false, false));
        rules.step(new Event.Captured(1, digest));
        rules.step(new Event.Applied(new Entry(2, 1, new Entry.Seal(1, digest, X.id()), null), 0, 0, false, false));
        rules.step(new Event.Elected(2));
        rules.step(new Event.Applied(new Entry(3, 2, new Entry.Blank(), null), 0, 0, false, false));
        assertThat(rules.isCompared()).isTrue();

        assertThat(rules.step(new Event.ComparisonDue())).contains(new Action.Append(new Entry.Mark(false)));
        assertThat(rules.isCompared()).isFalse();

        rules.step(new Event.Deposed());
        assertThat(rules.isCompared()).isTrue();
    }

    @Test
    void sealEndsADoubtThatBeganAtItsMark() {
        Agreement rules = started();
        Digest digest = State.INITIAL.digest();
        rules.step(new Event.Applied(new Entry(1, 1, new Entry.Mark(false), null), 0, 0, false, false));
        rules.step(new Event.Doubted());
        rules.step(new Event.Captured(1, digest));
        rules.step(new Event.Applied(new Entry(2, 1, new Entry.Seal(1, digest, X.id()), null), 0, 0, false, false));

        assertThat(rules.standing()).isEqualTo(Standing.CONFIRMED);
    }

    @Test
    void unconfirmedMemberThatNeedsASnapshotAppliesNothingUntilTheSealArrives() {
        Agreement rules = started();
        Digest digest = State.INITIAL.digest();
        rules.step(applied(1, Y.id(), null));
        rules.step(new Event.Applied(new Entry(2, 1, new Entry.Mark(false), null), 0, 0, false, false));
        rules.step(new Event.Captured(2, digest));
        rules.step(applied(3, Y.id(), null));
        assertThat(rules.next()).isEqualTo(Agreement.Next.APPLY);

        rules.step(new Event.SnapshotDue());
        timeOut(rules);
        assertThat(rules.next()).isEqualTo(Agreement.Next.LOOK_AHEAD);

        rules.step(new Event.Foreseen(new Entry(4, 1, new Entry.Seal(2, digest, Y.id()), null)));
        assertThat(rules.next()).isEqualTo(Agreement.Next.APPLY);
    }

    @Test
    void leaderThatNeedsASnapshotDoesNotWaitForItsOwnSealForever() {
        Agreement rules = started();
        rules.step(applied(1, Y.id(), null));
        rules.step(new Event.Applied(new Entry(2, 1, new Entry.Mark(false), null), 0, 0, false, false));
        rules.step(new Event.SnapshotDue());
        rules.step(new Event.Elected(2));
        timeOut(rules);

        assertThat(rules.next()).isEqualTo(Agreement.Next.APPLY);
    }

    @Test
    void leaderSealsForAPeerThatDoesNotKnowTheLastSeal() {
        Script cluster = new Script(1, 1, X);
        cluster.perform(Kind.COMPARE, 0);
        cluster.settle();
        Agreement leader = cluster.member(0).rules();
        Agreement peer = started();
        peer.step(new Event.Doubted());
        peer.step(
                new Event.Applied(new Entry(leader.report().index(), 1, new Entry.Blank(), null), 0, 0, false, false));

        assertThat(leader.step(new Event.Heard(peer.report()))).contains(new Action.Append(new Entry.Mark(false)));
    }

    @Test
    void onlyAnOnlyVoterGoesByItsReplayRecordAgainstANote() {
        Agreement rules = started();
        rules.step(applied(1, X.id(), null));
        rules.step(applied(2, X.id(), new Entry.Note(1, -1)));
        rules.step(new Event.Voters(List.of("n0", "n1")));
        assertThat(rules.report().claim()).isEqualTo(Report.Claim.NONE);
        rules.step(new Event.Voters(List.of("n1")));

        assertThat(rules.report().claim()).isEqualTo(Report.Claim.ANSWERED);
    }

    @Test
    void onlyVoterDoesNotOverruleANoteOfACommandThatItsReplayRecordLacks() {
        Agreement rules = started();
        rules.step(new Event.Voters(List.of("n1")));
        rules.step(new Event.Applied(new Entry(1, 1, new Entry.Command(Y.id()), null), 1, 0, false, false));
        rules.step(applied(2, Y.id(), new Entry.Note(1, 99)));

        assertThat(rules.report().claim()).isEqualTo(Report.Claim.NONE);
    }

    @Test
    void mendedBuildContinuesOnceAllVotersRunItAfterACommandHasStoppedTheCluster() {
        Agreement leader = mended("n0", true);
        leader.step(new Event.Elected(2));
        leader.step(new Event.Heard(mended("n1", true).report()));
        leader.step(new Event.Silent("n2"));
        assertThat(leader.waitsFor()).isEqualTo(Wait.DECIDING_BUILD);
        assertThat(leader.isReady()).isTrue();

        assertThat(leader.step(new Event.Heard(mended("n2", true).report())))
                .contains(new Action.Append(new Entry.Mark(false)));
    }

    @Test
    void mendedBuildDoesNotContinueIfAVoterMayHaveFinishedTheCommand() {
        Agreement leader = mended("n0", true);
        leader.step(new Event.Elected(2));
        leader.step(new Event.Heard(mended("n1", true).report()));
        leader.step(new Event.Heard(mended("n2", false).report()));

        assertThat(leader.waitsFor()).isEqualTo(Wait.DECIDING_BUILD);
    }

    @Test
    void noteOfALeaderThatHasFinishedTheCommandEndsTheClaim() {
        Agreement rules = mended("n0", true);
        assertThat(rules.report().claim()).isEqualTo(Report.Claim.UNFINISHED);

        rules.step(new Event.Applied(new Entry(4, 2, new Entry.Blank(), new Entry.Note(2, 2)), 2, 0, false, false));
        assertThat(rules.report().claim()).isEqualTo(Report.Claim.NONE);
    }

    @Test
    void leaderTakesCommandsAfterATakeoverAlthoughItsStateCannotBeStored() {
        Agreement leader = mended("n0", false);
        Digest digest = State.INITIAL.digest();
        leader.step(new Event.Voters(List.of("n0")));
        leader.step(new Event.Elected(2));
        leader.step(new Event.Trusted(3));
        leader.step(new Event.Applied(new Entry(4, 2, new Entry.Mark(false), null), 2, 0, false, false));
        leader.step(new Event.Captured(4, digest));
        leader.step(new Event.Applied(new Entry(5, 2, new Entry.Seal(4, digest, Y.id()), null), 2, 0, false, false));
        assertThat(leader.waitsFor()).isEqualTo(Wait.SNAPSHOT);

        leader.step(new Event.StoreFailed());
        assertThat(leader.mayTakeCommands()).isTrue();
    }

    @Test
    void commandsDoNotPauseForASwitchWhileTheNextBuildIsCatchingUp() {
        Agreement leader = started();
        leader.step(new Event.Voters(List.of("n0", "n1", "n2")));
        leader.step(new Event.Elected(1));
        leader.step(applied(20_000, X.id(), null));
        leader.step(new Event.Heard(confirmedWithY("n0", 20_003)));
        leader.step(new Event.Heard(confirmedWithY("n2", 4_000)));
        leader.step(new Event.Heard(confirmedWithY("n2", 5_000)));
        assertThat(leader.mayTakeCommands()).isTrue();

        leader.step(new Event.Heard(confirmedWithY("n2", 20_003)));
        assertThat(leader.waitsFor()).isEqualTo(Wait.SWITCH);
    }

    @Test
    void memberIsNotPreparedForASwitchBetweenItsFirstContradictionAndItsFirstCopy() {
        Script cluster = new Script(3, 0, X, Y);
        cluster.redeploy(1, Y);
        cluster.perform(Kind.COMPARE, 0);
        cluster.settle();
        Agreement canary = cluster.member(1).rules();
        assertThat(canary.report().prepared()).isTrue();

        cluster.commit(Call.RESULT);
        cluster.settleWithout(1);
        cluster.perform(Kind.REPLICATE, 1, 100);
        cluster.perform(Kind.APPLY, 1, 100);
        assertThat(canary.report().prepared()).isFalse();

        cluster.settle();
        assertThat(canary.report().prepared()).isTrue();

        // Later copies have only the rows that have changed since, so commands can pause for them.
        cluster.commit(Call.RESULT);
        cluster.settleWithout(1);
        cluster.perform(Kind.REPLICATE, 1, 100);
        cluster.perform(Kind.APPLY, 1, 100);
        assertThat(canary.standing()).isEqualTo(Standing.UNCONFIRMED);
        assertThat(canary.report().prepared()).isTrue();
    }

    @Test
    void formerLeaderDoesNotLeaveBeforeItKnowsItsSuccessor() {
        Agreement leader = started();
        leader.step(new Event.Voters(List.of("n0", "n1")));
        leader.step(new Event.Elected(1));
        leader.step(applied(1, X.id(), null));

        leader.step(new Event.Heard(new Report(
                "n0",
                X.id(),
                Standing.CONFIRMED,
                1,
                1,
                0,
                0,
                true,
                true,
                null,
                false,
                Report.Claim.NONE,
                false,
                null,
                new Report.Preparation(false, 0, 0),
                null)));
        leader.step(new Event.Deposed());

        // That report can come from before a restart with another build.
        assertThat(leader.canContinueWithout(List.of("n1"))).isFalse();
    }

    private static void timeOut(Agreement rules) {
        rules.step(new Event.Tick(0));
        rules.step(new Event.Tick(Member.HOUR));
    }

    /** The member has just matched a seal, whose mark is the entry before. */
    private static Report confirmedWithY(String member, long index) {
        return new Report(
                member,
                Y.id(),
                Standing.CONFIRMED,
                index,
                1,
                0,
                0,
                true,
                true,
                null,
                false,
                Report.Claim.NONE,
                false,
                null,
                new Report.Preparation(true, index - 1, 0),
                null);
    }

    /** One of three voters, which has restarted with Y. It had answered X's first command, and Y has now run the second too. */
    private static Agreement mended(String member, boolean hungInSecondCommand) {
        Agreement rules = new Agreement(member, Y.id(), Member.ELECTION_TIMEOUT);
        rules.step(new Event.Loaded(Summary.INITIAL, State.INITIAL.digest(), State.INITIAL.digest(), false));
        rules.step(new Event.Voters(List.of("n0", "n1", "n2")));
        rules.step(applied(1, X.id(), null));
        if (hungInSecondCommand) {
            rules.step(new Event.Unfinished(2));
        }
        rules.step(new Event.Applied(new Entry(2, 1, new Entry.Command(X.id()), null), 2, 0, false, false));
        rules.step(new Event.Applied(new Entry(3, 2, new Entry.Blank(), null), 2, 0, false, false));
        return rules;
    }

    /** The rules of a member with build X and the initial state, without a cluster around them. */
    private static Agreement started() {
        Agreement rules = new Agreement("n1", X.id(), Member.ELECTION_TIMEOUT);
        rules.step(new Event.Loaded(Summary.INITIAL, State.INITIAL.digest(), State.INITIAL.digest(), false));
        return rules;
    }

    private static Event applied(long index, long build, Entry.@Nullable Note note) {
        return new Event.Applied(new Entry(index, 1, new Entry.Command(build), note), index, 0, true, false);
    }
}
