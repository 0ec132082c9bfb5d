package io.raftify.benchmarks.deploy;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Side;
import io.raftify.benchmarks.harness.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One follower with another build than the leader's. Its queries need a comparison or a copy of the heap state, which the leader changes.
 *
 * @param index of that member in the cluster
 */
record Canary(BeanCluster cluster, Settings settings, int index) {

    /** Keys and values together stay below the 100,000 values from which the leader would answer the canary's queries. */
    private static final int HEAP_ENTRIES = 45_000;

    /**
     * The leader's writes while the canary gets no queries, and beside one loop of queries on it.
     *
     * @param queries what that loop did in each round
     */
    record Sides(Side alone, Side beside, List<Measurement> queries) {}

    /** Fills the heap state, and chooses the member. */
    static Canary in(BeanCluster cluster, Settings settings) throws Exception {
        cluster.leader().run(host -> host.bean(Payments.class).resetPoints(HEAP_ENTRIES));
        return new Canary(cluster, settings, cluster.members().indexOf(cluster.follower()));
    }

    /** Restarts the member with that build, and warms it up. */
    Sides deploy(Payments build) throws Exception {
        cluster.replace(index, build.getClass());
        Timing.requireEqual(
                "The number of builds",
                2,
                member().<Long>call(host -> host.node().deployment().builds().values().stream()
                        .distinct()
                        .count()));
        writeBesideQueries(settings.warmUp().dividedBy(2), new ArrayList<>());
        List<Measurement> queries = new ArrayList<>();
        return new Sides(
                new Side(cluster.name() + " alone", this::write),
                new Side(cluster.name() + " beside queries", time -> writeBesideQueries(time, queries)),
                queries);
    }

    /** Returns the cluster to one build and an empty heap state. */
    void remove() throws Exception {
        cluster.leader().run(host -> host.bean(Payments.class).resetPoints(0));
        cluster.replace(index, Builds.Original.class);
        Rollout.warmUp(member());
    }

    private Measurement write(Duration time) throws Exception {
        int callers = settings.callers();
        return cluster.leader().call(host -> {
            Payments payments = host.bean(Payments.class);
            host.startCallers(
                    callers,
                    () -> payments.reward(
                            anyKey(), 1 + ThreadLocalRandom.current().nextInt(Rollout.LARGEST_AMOUNT)));
            return host.stopCallersAfter(time);
        });
    }

    private Measurement writeBesideQueries(Duration time, List<Measurement> queries) throws Exception {
        member().run(host -> {
            Payments payments = host.bean(Payments.class);
            host.startCallers(1, () -> payments.points(anyKey()));
        });
        Measurement writes = write(time);
        queries.add(member().call(host -> host.stopCallersAfter(Duration.ZERO)));
        return writes;
    }

    private HostProcess member() {
        return cluster.members().get(index);
    }

    private static long anyKey() {
        return ThreadLocalRandom.current().nextInt(HEAP_ENTRIES);
    }
}
