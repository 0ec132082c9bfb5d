package io.raftify.deployment;

import java.util.List;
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
        for (int step = 0; step < order.size(); step++) {
            Instance member = order.get(step);
            observer.at(step, Moment.BEFORE, member);
            cluster.log("replacing " + member + " with " + build.edits() + "; the leader is " + cluster.leader());
            if (step == SWITCH) {
                traffic.supported =
                        traffic.supported.stream().filter(build::has).collect(Collectors.toSet());
            }
            member.drainAndTerminate();
            observer.at(step, Moment.STOPPING, member);
            member.process.awaitExit();
            member.start(build);
            cluster.awaitJoined(member);
            observer.at(step, Moment.JOINED, member);
            cluster.awaitReady(member);
            cluster.log(member + " is ready");
            if (step == SWITCH) {
                traffic.supported = build.edits();
            }
            observer.at(step, Moment.READY, member);
            cluster.members.forEach(cluster::awaitReady);
        }
        traffic.awaitServing();
        cluster.members.forEach(traffic::probe);
    }
}
