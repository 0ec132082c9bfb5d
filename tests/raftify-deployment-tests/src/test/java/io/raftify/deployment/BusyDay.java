package io.raftify.deployment;

import static io.raftify.deployment.FaultyRollout.elapse;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Call.Verb;
import io.raftify.deployment.DayPlan.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Carries out a {@link DayPlan}. Members get the time to catch up only before the rollout, and before a fault that needs their state. */
record BusyDay(BusyCluster busy, Charges charges) {

    /** An outage that the last fault has caused must have the time to show. */
    private static final int LAST_REST_MILLIS = 6_000;

    /** These take 250 MB, which no volume has beside the reserve and a snapshot. */
    private static final int LARGE_COMMANDS = 500;

    private static final Duration LONGEST_QUERY = Duration.ofSeconds(90);
    private static final Duration LONGEST_SLOWNESS = Duration.ofSeconds(15);

    /** A slow member runs about a tenth of the commands that arrive. */
    private static final int LAG_MILLIS = 150;

    /** A member that is slow for this time has half a minute of commands left. */
    private static final int FALLING_BEHIND_MILLIS = 4_000;

    /** More than the next leader appends before it crashes. */
    private static final int BURST = 3_000;

    private static final Duration LONGEST_SUCCESSION = Duration.ofSeconds(10);

    /** A difference holds rows worth an eighth of the heap of 256 MB. */
    private static final int OVERFLOW_MEGABYTES = 36;

    void run(DayPlan plan, Build next) {
        List<Fault> faults = plan.faults();
        injectAll(faults.subList(0, plan.rolloutAfter()));
        // The rollout takes minutes, and a day with an outage has already failed.
        busy.verifyNoOutage();
        busy.catchUp();
        new Rollout(busy.cluster, busy.traffic).deploy(next, busy.cluster.members, (step, moment, replaced) -> {
            if (plan.edit() == Edit.FEE && step == 0 && moment == Rollout.Moment.READY) {
                overflowDifferenceOf(busy.arrivals.probes.get(step));
            }
        });
        injectAll(faults.subList(plan.rolloutAfter(), faults.size()));
    }

    /** A query keeps the standby from copying meanwhile. A member that was away would receive the leader's snapshot instead. */
    private void overflowDifferenceOf(Probe standby) {
        standby.slowed = true;
        standby.member.require("begin-query");
        charges.burst("first", OVERFLOW_MEGABYTES);
        standby.member.require("end-query");
        standby.slowed = false;
    }

    private void injectAll(List<Fault> faults) {
        for (Fault fault : faults) {
            inject(fault);
            elapse(fault.restMillis());
        }
        if (!faults.isEmpty()) {
            elapse(LAST_REST_MILLIS);
        }
    }

    private void inject(Fault fault) {
        switch (fault.kind()) {
            case KILL -> {
                Probe victim = announce(fault, victimOf(fault));
                victim.member.process.close();
                restart(victim, fault);
            }
            case GRACEFUL_RESTART -> {
                Probe victim = announce(fault, victimOf(fault));
                victim.member.drainAndTerminate();
                victim.member.process.awaitExit();
                restart(victim, fault);
            }
            case PAUSE -> {
                Instance member = announce(fault, victimOf(fault)).member;
                member.process.pause();
                elapse(fault.millis());
                member.process.resume();
                busy.cluster.log(member + " continues");
            }
            // A leader may decline, for example because the other members are behind.
            case TRANSFER -> {
                Instance leader = announce(fault, leaderFirst().get(0)).member;
                busy.cluster.log("the transfer ends with " + leader.ask("hand-over"));
            }
            case CUT_LINK -> cutLink(fault);
            case LONG_QUERY -> runLongQuery(fault);
            case SLOW_FOLLOWER -> slowFollowers(fault);
            case CUT_LEADER -> cutLeader(fault);
        }
    }

    private Probe announce(Fault fault, Probe victim) {
        busy.cluster.log(fault.kind() + " of " + victim.member + (victim.leads() ? ", which leads" : ""));
        return victim;
    }

    private void cutLink(Fault fault) {
        List<Probe> order = leaderFirst();
        boolean betweenFollowers = fault.victim() == 0;
        Probe one = order.get(betweenFollowers ? 1 : 0);
        Probe other = order.get(betweenFollowers ? 2 : fault.victim());
        other.cutOff = !betweenFollowers;
        cut(one, other);
        elapse(fault.millis());
        mend(one, other);
        other.cutOff = false;
    }

    private void runLongQuery(Fault fault) {
        // A member that replays its log answers no query.
        if (busy.arrivals.probes.stream().filter(Probe::takesCalls).count() < 2) {
            catchUp();
        }
        List<Probe> order = awaitLeaderAndFollowers();
        Probe drawn = order.get(Math.max(1, fault.victim()));
        Probe victim = announce(fault, drawn.takesCalls() ? drawn : otherFollower(order, drawn));
        victim.slowed = true;
        victim.member.require("begin-query");
        busy.large.call(order.get(0).member, LARGE_COMMANDS, LONGEST_QUERY);
        victim.member.require("end-query");
        victim.slowed = false;
        busy.cluster.log("the query of " + victim.member + " ends");
    }

    private void slowFollowers(Fault fault) {
        List<Probe> order = awaitLeaderAndFollowers();
        List<Probe> victims = fault.victim() == 0 ? order.subList(1, 3) : List.of(order.get(fault.victim()));
        victims.forEach(this::slowDown);
        busy.large.call(order.get(0).member, LARGE_COMMANDS, LONGEST_SLOWNESS);
        victims.forEach(this::speedUp);
    }

    /** The first leader ends with the longest log and nearly the current state, but only the slow member can win the election. */
    private void cutLeader(Fault fault) {
        if (busy.current().size() < busy.cluster.members.size()) {
            catchUp();
        }
        List<Probe> order = awaitLeaderAndFollowers();
        Probe first = order.get(0);
        Probe slow = order.get(Math.max(1, fault.victim()));
        Probe successor = otherFollower(order, slow);
        slowDown(slow);
        elapse(FALLING_BEHIND_MILLIS);

        announce(fault, first).cutOff = true;
        cut(first, slow);
        cut(first, successor);
        first.member.require("burst " + BURST);
        busy.cluster.await(successor.member + " serves", () -> successor.leads() && paysOn(successor));
        mend(first, slow);
        elapse(fault.millis() / 2);

        order.forEach(probe -> busy.cluster.log(probe.member + " has " + probe.member.require("log")));
        busy.cluster.log(successor.member + " crashes");
        successor.member.process.close();
        first.cutOff = false;
        awaitSuccession(first);
        mend(first, successor);
        speedUp(slow);
        restart(successor, fault);
    }

    /** The timeline excuses this outage, because the member can show its state only through a leader. */
    private void awaitSuccession(Probe survivor) {
        long start = System.nanoTime();
        busy.cluster.await(survivor.member + " serves", () -> paysOn(survivor));
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .as("the time until %s, which has nearly the current state, serves again", survivor.member)
                .isLessThan(LONGEST_SUCCESSION);
    }

    private boolean paysOn(Probe probe) {
        return busy.traffic.call(probe.member, Verb.PAY, Book.PAYMENTS, 1).returned();
    }

    private void cut(Probe one, Probe other) {
        busy.cluster.log("the link " + one.member + "-" + other.member + " is cut");
        busy.cluster.cutLinks.add(Set.of(one.member.name, other.member.name));
    }

    private void mend(Probe one, Probe other) {
        busy.cluster.cutLinks.remove(Set.of(one.member.name, other.member.name));
        busy.cluster.log("the link " + one.member + "-" + other.member + " works");
    }

    private void slowDown(Probe victim) {
        busy.cluster.log(victim.member + " is slow");
        victim.slowed = true;
        victim.member.require("lag " + LAG_MILLIS);
    }

    private void speedUp(Probe victim) {
        victim.member.require("lag 0");
        victim.slowed = false;
        busy.cluster.log(victim.member + " has its full speed");
    }

    /** A member must run to take part in a fault, but it may be far behind. */
    private List<Probe> awaitLeaderAndFollowers() {
        List<Probe> probes = busy.arrivals.probes;
        busy.cluster.await(
                "all members run, and one leads",
                () -> probes.stream().allMatch(Probe::runs)
                        && probes.stream().filter(Probe::leads).count() == 1);
        return leaderFirst();
    }

    private void catchUp() {
        busy.catchUp();
        busy.cluster.await(
                "all members have the current state", () -> busy.current().size() == busy.cluster.members.size());
    }

    private static Probe otherFollower(List<Probe> leaderFirst, Probe follower) {
        return leaderFirst.get(leaderFirst.indexOf(follower) == 1 ? 2 : 1);
    }

    private List<Probe> leaderFirst() {
        List<Probe> order = new ArrayList<>(busy.arrivals.probes);
        order.sort(Comparator.comparing(probe -> !probe.leads()));
        return order;
    }

    /** Spares the last member with the current state, because the cluster would not have to serve until a replay has ended. */
    private Probe victimOf(Fault fault) {
        List<Probe> order = leaderFirst();
        Collections.rotate(order, -fault.victim());
        boolean spared = busy.current().equals(Set.of(order.get(0).member.name));
        return order.get(spared ? 1 : 0);
    }

    private void restart(Probe victim, Fault fault) {
        Instance member = victim.member;
        elapse(fault.millis());
        busy.cluster.log(member + " starts");
        member.start(member.build());
        if (!fault.overlaps()) {
            busy.cluster.await(member + " runs", victim::runs);
        }
    }
}
