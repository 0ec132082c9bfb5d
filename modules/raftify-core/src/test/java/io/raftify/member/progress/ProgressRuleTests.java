package io.raftify.member.progress;

import static io.raftify.member.progress.ModelRounds.assertServe;
import static io.raftify.member.progress.ModelRounds.rounds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.progress.ModelCluster.Fault;
import io.raftify.member.progress.ModelCluster.Member;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Drives the rule in simulated time, so the durations here are exact. */
class ProgressRuleTests {

    @ParameterizedTest
    @EnumSource(
            mode = Mode.EXCLUDE,
            names = {"NONE", "CANNOT_DIAL"})
    void healthyMajorityServesWithinFourUnitsWhileTheLeaderStaysSick(Fault fault) {
        rounds(List.of(3, 4, 5), cluster -> {
            Member sick = cluster.leader();
            sick.fault = fault;
            cluster.run(20 * unit(cluster), () -> assertServe(cluster.others(sick)));

            assertThat(cluster.takeLongestOutage()).isLessThanOrEqualTo(4 * unit(cluster));
            assertThat(cluster.resignations).isEqualTo(1);
            assertThat(cluster.leader()).isNotSameAs(sick);
            if (fault != Fault.ADMISSION_HANGS) {
                assertNamedAndHeals(cluster, sick);
            }
        });
    }

    @ParameterizedTest
    @EnumSource(
            mode = Mode.EXCLUDE,
            names = {"NONE", "ADMISSION_HANGS"})
    void sickFollowerIsNotReadyAndTheLeaderStays(Fault fault) {
        rounds(List.of(3, 4, 5), cluster -> {
            Member sick = cluster.others(cluster.leader()).get(0);
            sick.fault = fault;
            cluster.run(10 * unit(cluster), () -> assertServe(cluster.others(sick)));

            assertNamedAndHeals(cluster, sick);
            assertThat(cluster.resignations).isZero();
        });
    }

    @Test
    void faultsOfTheNetworkAreNoticedWithoutCalls() {
        rounds(List.of(3, 5), cluster -> {
            cluster.commandEvery = 0;
            Member follower = cluster.others(cluster.leader()).get(0);
            follower.fault = Fault.CANNOT_DIAL;
            cluster.run(6 * unit(cluster));
            assertNamedAndHeals(cluster, follower);

            Member leader = cluster.leader();
            leader.fault = Fault.PORT_BLOCKED;
            cluster.run(4 * unit(cluster));
            assertThat(cluster.leader()).isNotSameAs(leader);
        });
    }

    @Test
    void blockedPortOfALeaderWithDoubledPatienceIsNotBlamedOnItsFollowers() {
        rounds(List.of(3, 4, 5), cluster -> {
            Member first = cluster.leader();
            first.fault = Fault.APPLYING_HANGS;
            cluster.run(5 * unit(cluster));
            assertNamedAndHeals(cluster, first);

            Member sick = cluster.leader();
            sick.fault = Fault.PORT_BLOCKED;
            cluster.run(8 * unit(cluster), () -> assertServe(cluster.others(sick)));

            assertThat(cluster.resignations).isEqualTo(2);
            assertNamedAndHeals(cluster, sick);
        });
    }

    @Test
    void shortGapsBetweenItsOwnAnswersDoNotKeepALeaderWithABlockedPort() {
        rounds(List.of(3, 4, 5), cluster -> {
            cluster.cost = () -> cluster.now % 2_500 == 0 ? 700 : 0;
            Member sick = cluster.leader();
            sick.fault = Fault.PORT_BLOCKED;
            cluster.run(10 * unit(cluster), () -> assertServe(cluster.others(sick)));

            assertThat(cluster.resignations).isEqualTo(1);
            assertThat(cluster.leader()).isNotSameAs(sick);
        });
    }

    @Test
    void commandsThatAreSlowOnEveryMemberChangeNothing() {
        rounds(List.of(3, 5), cluster -> {
            cluster.members.forEach(member -> member.slowness = 1 + cluster.random.nextDouble(0.9));
            for (int i = 0; i < 3; i++) {
                long cost = cluster.random.nextLong(1_000, 30_000);
                cluster.cost = () -> cost;
                cluster.run(cluster.commandEvery);
                cluster.cost = () -> 0;
                cluster.run(2 * cost + 2_000, () -> assertServe(cluster.members));
            }
            assertThat(cluster.resignations).isZero();
        });
    }

    @Test
    void overloadAndSlowDisksChangeNoLeader() {
        rounds(List.of(3, 5), cluster -> {
            cluster.members.forEach(member -> member.slowness = 1 + cluster.random.nextDouble(0.5));
            cluster.commandEvery = 20;
            cluster.cost = () -> cluster.random.nextLong(1_500);
            long syncTime = cluster.random.nextLong(8_000);
            cluster.members.forEach(member -> member.syncTime = syncTime);
            cluster.run(60_000);

            assertThat(cluster.resignations).isZero();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITES_HANG", "SYNCS_HANG", "APPLYING_HANGS"})
    void faultThatAllShareChangesNothing(Fault fault) {
        rounds(List.of(3, 5), cluster -> {
            cluster.commandEvery = 0;
            cluster.run(1_000);
            cluster.members.forEach(member -> member.fault = fault);
            cluster.commandEvery = 100;
            cluster.run(20_000, () -> assertServe(cluster.members));
            cluster.members.forEach(member -> member.fault = Fault.NONE);
            cluster.run(5_000, () -> assertServe(cluster.members));

            assertThat(cluster.resignations).isZero();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITES_HANG", "SYNCS_HANG", "APPLYING_HANGS"})
    void faultThatAllShareUnderLoadChangesNothingAlthoughTheirIndexesDiffer(Fault fault) {
        rounds(List.of(3, 5), cluster -> {
            for (Member member : cluster.members) {
                member.fault = fault;
                cluster.run(2 * cluster.commandEvery);
            }
            cluster.run(20 * unit(cluster), () -> assertServe(cluster.members));
            cluster.members.forEach(member -> member.fault = Fault.NONE);
            cluster.run(5_000, () -> assertServe(cluster.members));

            assertThat(cluster.resignations).isZero();
        });
    }

    @Test
    void stuckFollowerIsNotReadyWhileTheOthersAreBehindButMove() {
        rounds(List.of(3, 5), cluster -> {
            cluster.cost = () -> 3 * cluster.commandEvery;
            cluster.run(3_000);
            Member sick = cluster.others(cluster.leader()).get(0);
            sick.fault = Fault.APPLYING_HANGS;
            cluster.run(10 * unit(cluster), () -> assertServe(cluster.others(sick)));

            assertThat(sick.serves()).isFalse();
        });
    }

    @Test
    void pauseOfTheMachineDoesNotLengthenAShortStall() {
        rounds(List.of(3, 5), cluster -> {
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(1_000);
            cluster.freeze(60_000);
            cluster.run(300, () -> assertServe(cluster.members));
            cluster.leader().fault = Fault.NONE;
            cluster.run(5_000, () -> assertServe(cluster.members));

            assertThat(cluster.resignations).isZero();
        });
    }

    @Test
    void deliberatePauseIsNoStall() {
        rounds(List.of(3, 5), cluster -> {
            cluster.paused = true;
            cluster.run(20_000);

            assertThat(cluster.resignations).isZero();
        });
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "NONE")
    void oneOrTwoVotersKeepTheirLeader(Fault fault) {
        rounds(List.of(1, 2), cluster -> {
            cluster.leader().fault = fault;
            cluster.run(20_000);

            assertThat(cluster.resignations).isZero();
        });
    }

    @Test
    void leaderWaitsUntilAVoterCanContinueItsState() {
        rounds(List.of(3, 5), cluster -> {
            List<Member> followers = cluster.others(cluster.leader());
            followers.forEach(follower -> follower.mayLead = false);
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(20_000);
            assertThat(cluster.resignations).isZero();

            followers.get(1).mayLead = true;
            cluster.run(4 * unit(cluster));
            assertThat(cluster.leader()).isSameAs(followers.get(1));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITES_HANG", "APPLYING_HANGS", "ADMISSION_HANGS", "PORT_BLOCKED"})
    void leaderStaysWhileAnyVoterWouldChangeItsLastAnswer(Fault fault) {
        rounds(List.of(3, 5), cluster -> {
            Member differing = cluster.others(cluster.leader()).get(0);
            differing.differsFrom = cluster.lastAnswered;
            cluster.leader().fault = fault;
            cluster.run(10 * unit(cluster));
            assertThat(cluster.resignations).isZero();

            // A note in the log has the same effect, because the voter is then no longer confirmed.
            differing.mayLead = false;
            cluster.run(5 * unit(cluster));
            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @Test
    void differenceThatTheLeaderHasNotAnsweredDoesNotKeepIt() {
        rounds(List.of(3, 5), cluster -> {
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(100);
            cluster.members.forEach(member -> member.differsFrom = cluster.lastAnswered + 1);
            cluster.run(4 * unit(cluster));

            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @Test
    void leaderStaysUntilItHasEndedItsAnswers() {
        rounds(List.of(3, 5), cluster -> {
            cluster.endsAnswers = false;
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(10 * unit(cluster));
            assertThat(cluster.resignations).isZero();

            cluster.endsAnswers = true;
            cluster.run(unit(cluster));
            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @Test
    void onlyTheLeaderIsReadyWhileItsPortIsBlockedAndItHasNoSuccessor() {
        rounds(List.of(3, 4, 5), cluster -> {
            Member sick = cluster.leader();
            List<Member> followers = cluster.others(sick);
            followers.forEach(follower -> follower.mayLead = false);
            sick.fault = Fault.PORT_BLOCKED;
            cluster.run(6 * unit(cluster), () -> assertServe(List.of(sick)));

            assertThat(followers).noneMatch(Member::serves).noneMatch(Member::declines);
            assertThat(Objects.requireNonNull(sick.assessment).stalled()).containsOnlyKeys(sick.name);

            followers.get(0).mayLead = true;
            cluster.run(5 * unit(cluster));
            assertThat(cluster.leader()).isSameAs(followers.get(0));
            assertServe(followers);
        });
    }

    @Test
    void leaderStaysIfTheOthersCouldNotElectAnother() {
        rounds(List.of(3, 5), cluster -> {
            cluster.separate(cluster.others(cluster.leader()));
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(20_000);

            assertThat(cluster.resignations).isZero();
        });
    }

    @Test
    void patienceDoublesWhileAReportFollowsTheLeaderAndReturnsAfterwards() {
        rounds(List.of(3, 5), cluster -> {
            long unit = unit(cluster);
            for (int i = 0; i < 8; i++) {
                Member reporting = cluster.leader();
                reporting.fault = Fault.APPLYING_HANGS;
                cluster.run(8 * unit);
                reporting.fault = Fault.NONE;
                cluster.run(4 * unit);
            }
            assertThat(cluster.resignations).as("after 2.5 and 5 units").isEqualTo(2);

            cluster.run(70 * unit);
            var unused = cluster.takeLongestOutage();
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(8 * unit);
            assertThat(cluster.takeLongestOutage()).isLessThanOrEqualTo(4 * unit);
        });
    }

    @Test
    void formerLeaderDeclinesOnlyWhileAnotherCanLead() {
        rounds(List.of(3), cluster -> {
            Member sick = cluster.leader();
            sick.fault = Fault.APPLYING_HANGS;
            cluster.run(5 * unit(cluster));
            assertThat(sick.declines()).isTrue();

            cluster.separate(cluster.members);
            cluster.run(2 * unit(cluster));
            assertThat(sick.declines()).isFalse();
        });
    }

    private static void assertNamedAndHeals(ModelCluster cluster, Member sick) {
        assertThat(sick.serves()).as("the sick member is ready").isFalse();
        assertThat(sick.declines()).as("the sick member declines to stand").isTrue();
        assertThat(Objects.requireNonNull(sick.assessment).declinesTransfer()).isTrue();
        assertThat(Objects.requireNonNull(cluster.leader().assessment).stalled())
                .containsOnlyKeys(sick.name);

        sick.fault = Fault.NONE;
        cluster.run(2_000);
        assertServe(cluster.members);
        assertThat(Objects.requireNonNull(cluster.leader().assessment).stalled())
                .isEmpty();
    }

    private static long unit(ModelCluster cluster) {
        return cluster.unit();
    }
}
