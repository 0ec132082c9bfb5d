package io.raftify.deployment;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Replaces the members one at a time, paced by readiness as an orchestrator is. */
record Rollout(LedgerCluster cluster, Traffic traffic) {

    /** The step that gives the new build a majority. */
    static final int SWITCH = 1;

    enum Moment {
        BEFORE,
        /** The old process has just got SIGTERM. */
        STOPPING,
        /** The new process has just heard from a leader. */
        JOINED,
        READY
    }

    interface Observer {
        void at(int step, Moment moment, Instance replaced);
    }

    void deploy(Build build, List<Instance> order, Observer observer) {
        for (int i = 0; i < order.size(); i++) {
            int step = i;
            Instance member = order.get(step);
            replace(member, build, moment -> observer.at(step, moment, member));
        }
        verifyServing();
    }

    void replace(Instance member, Build build, Consumer<Moment> observer) {
        boolean switches = nextStepGivesMajorityTo(build);
        observer.accept(Moment.BEFORE);
        cluster.log("replacing " + member + " with " + build.edits() + "; the leader is " + cluster.leader());
        if (switches) {
            traffic.supported = traffic.supported.stream().filter(build::has).collect(Collectors.toSet());
        }
        member.drainAndTerminate();
        observer.accept(Moment.STOPPING);
        member.process.awaitExit();
        member.start(build);
        cluster.awaitJoined(member);
        observer.accept(Moment.JOINED);
        cluster.awaitReady(member);
        cluster.log(member + " is ready");
        if (cluster.membersWith(build).size() > 1) {
            traffic.supported = build.edits();
        }
        observer.accept(Moment.READY);
        cluster.members.forEach(cluster::awaitReady);
    }

    boolean nextStepGivesMajorityTo(Build build) {
        return cluster.membersWith(build).size() == 1;
    }

    void verifyServing() {
        traffic.awaitServing();
        cluster.members.forEach(traffic::probe);
    }
}
