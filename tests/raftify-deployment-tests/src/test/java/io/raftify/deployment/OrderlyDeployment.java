package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Call.Verb;
import io.raftify.deployment.Rollout.Moment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Deploys one edit without faults, beside a client of each version, timers, effects and held locks. No call may fail. */
final class OrderlyDeployment {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);

    enum Plan {
        RULE_MET_LATE,
        FORWARD,
        FORWARD_AND_BACK
    }

    private OrderlyDeployment() {}

    /** Replaces {@code leaderAt} members before the leader. */
    static Audit run(String name, int leaderAt, Plan plan, Set<Edit> edits) throws IOException {
        try (LedgerCluster cluster = new LedgerCluster(
                name + "-" + leaderAt,
                "raftify.election.timeout=2s",
                "raftify.proposal.timeout=15s",
                "raftify.read.timeout=15s",
                "raftify.client.timeout=20s")) {
            cluster.log("seed " + SEED);
            Build original = Build.compile(Set.of(), cluster.work);
            Build edited = Build.compile(edits, cluster.work);
            cluster.start(original, original, edited);
            try (Traffic traffic = new Traffic(cluster, SEED, Instance.Status::ready)) {
                traffic.largePayments = plan != Plan.RULE_MET_LATE;
                traffic.awaitServing();
                traffic.probe(cluster.leader());
                cluster.clients.forEach(OrderlyDeployment::lock);
                deploy(cluster, traffic, edited, leaderAt);
                if (plan == Plan.FORWARD_AND_BACK) {
                    deploy(cluster, traffic, original, leaderAt);
                }
                cluster.clients.forEach(client -> verifyAndUnlock(client, cluster.leader()));
                Audit audit = traffic.finishAndVerify();
                assertThat(audit.failures().stream().limit(10))
                        .as("%d failed calls; see %s", audit.failures().size(), cluster.work)
                        .isEmpty();
                return audit;
            }
        }
    }

    private static void deploy(LedgerCluster cluster, Traffic traffic, Build build, int leaderAt) {
        List<Instance> order = new ArrayList<>(cluster.members);
        Collections.swap(order, order.indexOf(cluster.leader()), leaderAt);
        Instance first = order.get(0);
        Instance last = order.get(2);
        // The first member holds its lock through the switch on the new build, and the last one on the old build.
        lock(last);
        new Rollout(cluster, traffic).deploy(build, order, (step, moment, replaced) -> {
            if (moment == Moment.JOINED && step == Rollout.SWITCH && !traffic.largePayments) {
                traffic.largePayments = true;
                traffic.call(last, Verb.PAY, Book.PAYMENTS, 100);
            } else if (moment == Moment.BEFORE && step == Rollout.SWITCH) {
                traffic.awaitServing();
                lock(first);
            } else if (moment == Moment.BEFORE && replaced.equals(last)) {
                traffic.awaitServing();
                verifyAndUnlock(last, first);
            }
        });
        verifyAndUnlock(first, last);
    }

    private static void lock(Instance holder) {
        assertThat(holder.require("lock " + holder))
                .as("%s gets its lock", holder)
                .isEqualTo("true");
    }

    private static void verifyAndUnlock(Instance holder, Instance rival) {
        assertThat(holder.require("holds " + holder))
                .as("%s still holds its lock", holder)
                .isEqualTo("true");
        assertThat(rival.require("lock " + holder))
                .as("%s gets the lock of %s", rival, holder)
                .isEqualTo("false");
        holder.require("unlock " + holder);
    }
}
