package io.raftify.member.progress;

import static io.raftify.member.progress.ModelRounds.assertServe;
import static io.raftify.member.progress.ModelRounds.rounds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.progress.ModelCluster.Fault;
import io.raftify.member.progress.ModelCluster.Member;
import io.raftify.member.progress.Observation.Hold;
import io.raftify.member.progress.Outages.Service;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cases in which a stalled leader stays beyond its first patience, and their limits. They run in simulated time. */
class StayingLeaderTests {

    private static final long ENDLESS = Duration.ofHours(1).toMillis();

    @Test
    void leaderKeepsTakingCommandsUntilTheDisksAreFastEnoughForAnElection() {
        rounds(List.of(3, 4, 5), cluster -> {
            Member leader = cluster.leader();
            cluster.callers = 2;
            cluster.members.forEach(member -> member.syncTime = cluster.electionTimeout * 4 / 10);
            leader.begin(Hold.QUERY, ENDLESS);
            cluster.run(12 * cluster.unit(), () -> {
                assertThat(leader.assessment.step()).isInstanceOfAny(Step.None.class, Step.AwaitProofs.class);
                assertServe(cluster.others(leader));
            });
            assertThat(leader.assessment.step()).isInstanceOf(Step.AwaitProofs.class);

            cluster.members.forEach(member -> member.syncTime = cluster.electionTimeout * 3 / 10);
            cluster.run(3 * cluster.unit());
            assertThat(cluster.leader()).isNotSameAs(leader);
        });
    }

    @Test
    void followersServeQueriesWhileAllDisksHangAndTheirsAreIdle() {
        rounds(List.of(3, 4, 5), cluster -> {
            List<Member> followers = hangAllDisksWithoutWaitingEntries(cluster);
            cluster.run(20 * cluster.unit(), () -> assertServe(followers));

            assertThat(cluster.resignations).isZero();
            assertThat(cluster.outages.takeLongest(Service.QUERIES, cluster.now))
                    .isLessThan(cluster.unit());
        });
    }

    @Test
    void votersOfPreview7NeedNoProof() {
        rounds(List.of(3, 5), cluster -> {
            cluster.others(cluster.leader()).forEach(follower -> follower.isPreview7 = true);
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(4 * cluster.unit());

            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @Test
    void votersWriteOnlyFromOneUnitBeforeThePatienceEnds() {
        rounds(List.of(3, 5), cluster -> {
            Member leader = cluster.leader();
            leader.begin(Hold.QUERY, cluster.unit());
            cluster.run(5 * cluster.unit());
            assertThat(cluster.members).allMatch(member -> member.trials == 0);

            leader.begin(Hold.QUERY, 4 * cluster.unit());
            cluster.run(5 * cluster.unit());
            assertThat(cluster.others(leader)).allMatch(member -> member.trials > 0);

            cluster.members.forEach(member -> member.trials = 0);
            cluster.run(5 * cluster.unit());
            assertThat(cluster.members).allMatch(member -> member.trials == 0);
        });
    }

    @Test
    void followersThatCannotReachALeaderWithoutProofsAreNotReady() {
        rounds(List.of(3, 5), cluster -> {
            Member leader = cluster.leader();
            cluster.commandEvery = 0;
            cluster.members.forEach(member -> member.syncTime = cluster.electionTimeout);
            leader.fault = Fault.PORT_BLOCKED;
            cluster.run(9 * cluster.unit(), () -> assertServe(List.of(leader)));

            assertThat(cluster.resignations).isZero();
            assertThat(cluster.others(leader)).noneMatch(Member::serves);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"QUERY", "QUERY_THAT_FOLLOWS"})
    @Tag("slow")
    void queryThatFollowsTheLeaderRunsOnTwoMembers(Hold query) {
        rounds(List.of(3, 5), cluster -> {
            PollingJob job = new PollingJob(cluster, query, 40 * cluster.unit(), 5 * cluster.unit());
            cluster.run(60 * cluster.unit(), job);

            assertThat(job.runners).hasSize(2);
            assertThat(cluster.outages.takeLongest(Service.QUERIES, cluster.now))
                    .isLessThan(2 * cluster.unit());
        });
    }

    @Test
    @Tag("slow")
    void secondLeaderInAQueryWaitsForEightyUnits() {
        rounds(List.of(3, 5), cluster -> {
            beginQueriesOnTwoLeaders(cluster, ENDLESS);
            cluster.run(79 * cluster.unit());
            assertThat(cluster.resignations).isEqualTo(1);

            cluster.run(3 * cluster.unit());
            assertThat(cluster.resignations).isEqualTo(2);
        });
    }

    @Test
    void secondLeaderStepsAsideOnceTheFirstQueryHasEnded() {
        rounds(List.of(3, 5), cluster -> {
            beginQueriesOnTwoLeaders(cluster, 20 * cluster.unit());
            cluster.run(15 * cluster.unit());
            assertThat(cluster.resignations).isEqualTo(1);

            cluster.run(3 * cluster.unit());
            assertThat(cluster.resignations).isEqualTo(2);
        });
    }

    @Test
    void secondLeaderWithAnotherFaultDoesNotWaitForTheFirstQuery() {
        rounds(List.of(3, 5), cluster -> {
            cluster.leader().begin(Hold.QUERY, ENDLESS);
            cluster.run(4 * cluster.unit());
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(7 * cluster.unit());

            assertThat(cluster.resignations).isEqualTo(2);
        });
    }

    @Test
    void pollingJobDoesNotMoveToTheLastMemberThatAnswersQueries() {
        rounds(List.of(3), cluster -> {
            cluster.others(cluster.leader()).get(0).begin(Hold.QUERY, 20 * cluster.unit());
            cluster.leader().begin(Hold.QUERY_THAT_FOLLOWS, ENDLESS);
            cluster.run(20 * cluster.unit());
            assertThat(cluster.resignations).isZero();

            cluster.run(2 * cluster.unit());
            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @Test
    void followerThatRunsOneShortQueryAfterAnotherDoesNotKeepTheLeaderOfAPollingJob() {
        rounds(List.of(3), cluster -> {
            Member busy = cluster.others(cluster.leader()).get(0);
            cluster.callers = cluster.random.nextBoolean() ? 2 : 50;
            cluster.leader().begin(Hold.QUERY_THAT_FOLLOWS, ENDLESS);
            cluster.run(4 * cluster.unit(), () -> {
                if (!busy.isWorking()) {
                    busy.begin(Hold.QUERY, 600);
                }
            });

            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @Test
    void successorIsAVoterInNoQuery() {
        rounds(List.of(3, 4, 5), cluster -> {
            List<Member> followers = cluster.others(cluster.leader());
            Member free = followers.get(cluster.random.nextInt(followers.size()));
            cluster.callers = 2;
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(cluster.unit());
            // No entry waits for these queries, so the indexes do not show them.
            followers.stream().filter(other -> other != free).forEach(busy -> busy.begin(Hold.QUERY, ENDLESS));
            cluster.run(3 * cluster.unit());

            assertThat(cluster.leader()).isSameAs(free);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"QUERY_BEFORE_TOKEN", "BACKUP_CAPTURE"})
    @Tag("slow")
    void excusedWorkDoesNotCountForEightyUnits(Hold work) {
        rounds(List.of(3, 5), cluster -> {
            Member leader = cluster.leader();
            leader.begin(work, 70 * cluster.unit());
            cluster.run(71 * cluster.unit(), () -> assertServe(cluster.others(leader)));
            leader.begin(work, ENDLESS);
            cluster.run(81 * cluster.unit());
            assertThat(cluster.resignations).isZero();

            cluster.run(3 * cluster.unit());
            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"QUERY_BEFORE_TOKEN", "BACKUP_CAPTURE"})
    void anotherFaultCountsFromTheEndOfExcusedWork(Hold work) {
        rounds(List.of(3, 5), cluster -> {
            cluster.leader().begin(work, 10 * cluster.unit());
            cluster.leader().fault = Fault.APPLYING_HANGS;
            cluster.run(11 * cluster.unit());
            assertThat(cluster.resignations).isZero();

            cluster.run(2 * cluster.unit());
            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @Test
    void shortQueriesOfAJobDoNotExcuseABlockedPort() {
        rounds(List.of(3, 5), cluster -> {
            Member leader = cluster.leader();
            leader.fault = Fault.PORT_BLOCKED;
            cluster.run(4 * cluster.unit(), () -> {
                if (!leader.isWorking()) {
                    leader.begin(Hold.QUERY_BEFORE_TOKEN, 100);
                }
            });

            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"APPLYING_HANGS", "PORT_BLOCKED"})
    @Tag("slow")
    void configuredPatienceHoldsForEveryCause(Fault fault) {
        rounds(List.of(3, 5), Duration.ofSeconds(30), cluster -> {
            cluster.leader().fault = fault;
            cluster.run(29_500);
            assertThat(cluster.resignations).isZero();

            // As with the default patience of 2.5 s, after which the leader has resigned within 4 s.
            cluster.run(2_000);
            assertThat(cluster.resignations).isEqualTo(1);
        });
    }

    @Test
    @Tag("slow")
    void patienceDoesNotDoubleBeyondALongConfiguredOne() {
        rounds(List.of(3), Duration.ofSeconds(250), cluster -> {
            cluster.callers = 2;
            for (int steps = 1; steps <= 2; steps++) {
                cluster.leader().fault = Fault.APPLYING_HANGS;
                cluster.run(253_000);
                assertThat(cluster.resignations).isEqualTo(steps);
            }
        });
    }

    /** Returns the followers. Their disks hang after they have stored all entries, so no pulse shows that. */
    private static List<Member> hangAllDisksWithoutWaitingEntries(ModelCluster cluster) {
        List<Member> followers = cluster.others(cluster.leader());
        cluster.callers = 2;
        cluster.leader().fault = Fault.WRITES_HANG;
        cluster.run(cluster.unit());
        followers.forEach(follower -> follower.fault = Fault.WRITES_HANG);
        return followers;
    }

    /** The second query begins four units after the first, and does not end. */
    private static void beginQueriesOnTwoLeaders(ModelCluster cluster, long firstMillis) {
        cluster.leader().begin(Hold.QUERY, firstMillis);
        cluster.run(4 * cluster.unit());
        assertThat(cluster.resignations).isEqualTo(1);
        cluster.leader().begin(Hold.QUERY, ENDLESS);
    }
}
