package io.raftify.member.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.progress.ModelCluster.Fault;
import io.raftify.member.progress.ModelCluster.Member;
import io.raftify.member.progress.ModelCluster.Rule;
import io.raftify.member.progress.Observation.Hold;
import io.raftify.member.progress.Outages.Service;
import io.raftify.testing.TestRounds;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the same random trouble under different rules, in simulated time, and compares the outages. Times are in milliseconds. */
@Tag("extended")
class OutagePropertyTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("raftify.test.round-count", TestRounds.of(10, 25));

    /** What holds the leader up. */
    private enum Cause {
        FAULT,
        /** It runs once, as for a request or a nightly report. */
        QUERY,
        POLLING_JOB,
        /** Each leader starts the query when it learns that it leads. Nothing shows the rule that it follows the leader. */
        LISTENER,
        JOB_WITH_TOKEN,
        BACKUP
    }

    /** What happens to the followers. It begins at most one unit after the leader's trouble, and so before any proof. */
    private enum Followers {
        HEALTHY,
        ONE_ALREADY_IN_A_QUERY,
        ONE_BEGINS_A_QUERY,
        ONE_DISK_HANGS,
        ALL_DISKS_HANG
    }

    /** @param syncTime on all members */
    private record Trouble(
            long seed,
            int size,
            long electionTimeout,
            int callers,
            long syncTime,
            Cause cause,
            Fault fault,
            long duration,
            long pollEvery,
            Followers followers,
            long followersAfter) {

        static Trouble draw(long seed) {
            SplittableRandom random = new SplittableRandom(seed);
            long timeout = oneOf(random, 300L, 1_000L, 1_000L, 2_000L);
            long unit = Math.max(1_000, timeout);
            return new Trouble(
                    seed,
                    oneOf(random, 3, 3, 4, 5),
                    timeout,
                    oneOf(random, 2, 2, 50),
                    oneOf(random, 0L, 0L, timeout * 3 / 10, random.nextLong(timeout * 3 / 2)),
                    oneOf(random, Cause.values()),
                    oneOf(random, Fault.WRITES_HANG, Fault.SYNCS_HANG, Fault.APPLYING_HANGS, Fault.PORT_BLOCKED),
                    random.nextLong(2 * unit, 70 * unit),
                    random.nextLong(100, 6 * unit),
                    random.nextBoolean() ? Followers.HEALTHY : oneOf(random, Followers.values()),
                    random.nextLong(unit));
        }

        long unit() {
            return Math.max(1_000, electionTimeout);
        }

        /**
         * Whether the work blocks the last free member of three, and the leader cannot foresee that. A listener looks like a request, and
         * a follower's query that has only just begun looks like a short one. The other property demands a change of leader for both.
         */
        boolean isUnforeseeable() {
            boolean unseenQuery = followers == Followers.ONE_BEGINS_A_QUERY
                    && (cause == Cause.LISTENER || (cause == Cause.POLLING_JOB && callers == 2));
            return size == 3
                    && (unseenQuery || (cause == Cause.LISTENER && followers == Followers.ONE_ALREADY_IN_A_QUERY));
        }

        /** Whether the voters can give their proofs, and the leader's trouble is no work for which it waits longer. */
        boolean isOrdinary() {
            boolean majorityStores = switch (followers) {
                case HEALTHY, ONE_ALREADY_IN_A_QUERY, ONE_BEGINS_A_QUERY -> true;
                case ONE_DISK_HANGS -> size == 5;
                case ALL_DISKS_HANG -> false;
            };
            return majorityStores
                    && syncTime <= electionTimeout * 3 / 10
                    && (cause == Cause.FAULT || cause == Cause.QUERY);
        }
    }

    private record Result(Map<Service, Long> outages, int resignations) {

        long of(Service service) {
            return outages.getOrDefault(service, 0L);
        }
    }

    @Test
    void steppingAsideLengthensNoOutageByMoreThanThePatienceAndAnElection() {
        for (Trouble trouble : troubles(trouble -> !trouble.isUnforeseeable())) {
            Result without = run(trouble, Rule.NEVER_STEPS_ASIDE);
            Result with = run(trouble, Rule.CURRENT);

            long allowance = 0;
            for (int step = 0; step < with.resignations(); step++) {
                long patience = (trouble.unit() * 5 / 2) << step;
                long election = trouble.unit() * 3 / 2;
                allowance += patience + election;
            }
            for (Service service : Service.values()) {
                assertThat(with.of(service))
                        .as("-Draftify.test.seed=%d: the outage of %s in %s", trouble.seed(), service, trouble)
                        .isLessThanOrEqualTo(without.of(service) + allowance);
            }
        }
    }

    @Test
    void noOrdinaryOutageIsLongerThanUnderTheRuleOfPreview7() {
        for (Trouble trouble : troubles(Trouble::isOrdinary)) {
            Result earlier = run(trouble, Rule.PREVIEW_7);
            Result current = run(trouble, Rule.CURRENT);

            for (Service service : Service.values()) {
                assertThat(current.of(service))
                        .as("-Draftify.test.seed=%d: the outage of %s in %s", trouble.seed(), service, trouble)
                        .isLessThanOrEqualTo(earlier.of(service));
            }
        }
    }

    private static List<Trouble> troubles(Predicate<Trouble> wanted) {
        return LongStream.iterate(SEED, seed -> seed + 1)
                .mapToObj(Trouble::draw)
                .filter(wanted)
                .limit(ROUNDS)
                .toList();
    }

    private static Result run(Trouble trouble, Rule rule) {
        ModelCluster cluster = new ModelCluster(trouble.seed(), trouble.size(), trouble.electionTimeout(), rule);
        cluster.callers = trouble.callers();
        cluster.members.forEach(member -> member.syncTime = trouble.syncTime());
        cluster.run(2_000);

        List<Member> followers = cluster.others(cluster.leader());
        if (trouble.followers() == Followers.ONE_ALREADY_IN_A_QUERY) {
            followers.get(0).begin(Hold.QUERY, trouble.duration());
            cluster.run(trouble.electionTimeout() + trouble.syncTime());
        }
        Runnable job = holdLeaderUp(cluster, trouble);
        cluster.run(trouble.followersAfter(), job);
        long left = trouble.duration() - trouble.followersAfter();
        switch (trouble.followers()) {
            case HEALTHY, ONE_ALREADY_IN_A_QUERY -> {}
            case ONE_BEGINS_A_QUERY -> followers.get(0).begin(Hold.QUERY, left);
            case ONE_DISK_HANGS -> followers.get(0).fault = Fault.WRITES_HANG;
            case ALL_DISKS_HANG -> followers.forEach(follower -> follower.fault = Fault.WRITES_HANG);
        }
        cluster.run(left, job);
        cluster.members.forEach(member -> member.fault = Fault.NONE);
        cluster.run(trouble.duration() + 10 * trouble.unit(), job);

        Map<Service, Long> outages = new EnumMap<>(Service.class);
        for (Service service : Service.values()) {
            outages.put(service, cluster.outages.takeLongest(service, cluster.now));
        }
        return new Result(outages, cluster.resignations);
    }

    /** Returns what has to run after each tick. */
    private static Runnable holdLeaderUp(ModelCluster cluster, Trouble trouble) {
        Hold polled = switch (trouble.cause()) {
            case FAULT -> {
                cluster.leader().fault = trouble.fault();
                yield null;
            }
            case QUERY -> {
                cluster.leader().begin(Hold.QUERY, trouble.duration());
                yield null;
            }
            case POLLING_JOB -> Hold.QUERY_THAT_FOLLOWS;
            case LISTENER -> Hold.QUERY;
            case JOB_WITH_TOKEN -> Hold.QUERY_BEFORE_TOKEN;
            case BACKUP -> Hold.BACKUP_CAPTURE;
        };
        return polled == null ? () -> {} : new PollingJob(cluster, polled, trouble.duration(), trouble.pollEvery());
    }

    @SafeVarargs
    private static <T> T oneOf(SplittableRandom random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
