package io.raftify.deployment;

import static io.raftify.deployment.FaultyRollout.elapse;

import io.raftify.deployment.DayPlan.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Carries out a {@link DayPlan}. Only the rollout waits until members have caught up. */
record BusyDay(BusyCluster busy) {

    /** An outage that the last fault has caused must have the time to show. */
    private static final int LAST_REST_MILLIS = 6_000;

    void run(DayPlan plan, Build next) {
        List<Fault> faults = plan.faults();
        injectAll(faults.subList(0, plan.rolloutAfter()));
        // The rollout takes minutes, and a day with an outage has already failed.
        busy.verifyNoOutage();
        busy.catchUp();
        new Rollout(busy.cluster, busy.traffic).deploy(next, busy.cluster.members, (step, moment, replaced) -> {});
        injectAll(faults.subList(plan.rolloutAfter(), faults.size()));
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
        Probe victim = victimOf(fault);
        Instance member = victim.member;
        busy.cluster.log(fault.kind() + " of " + member + (victim.leads() ? ", which leads" : ""));
        switch (fault.kind()) {
            case KILL -> {
                member.process.close();
                restart(victim, fault);
            }
            case GRACEFUL_RESTART -> {
                member.drainAndTerminate();
                member.process.awaitExit();
                restart(victim, fault);
            }
            case PAUSE -> {
                member.process.pause();
                elapse(fault.millis());
                member.process.resume();
                busy.cluster.log(member + " continues");
            }
            // A leader may decline, for example because the other members are behind.
            case TRANSFER -> busy.cluster.log("the transfer ends with " + member.ask("hand-over"));
        }
    }

    /** Spares the last member with the current state, because the cluster would not have to serve until a replay has ended. */
    private Probe victimOf(Fault fault) {
        List<Probe> order = new ArrayList<>(busy.arrivals.probes);
        order.sort(Comparator.comparing(probe -> !probe.leads()));
        if (fault.kind() == DayPlan.Kind.TRANSFER) {
            return order.get(0);
        }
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
