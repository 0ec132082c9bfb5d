package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Await;
import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Timing;
import io.raftify.benchmarks.harness.Work;
import io.raftify.benchmarks.shop.app.Confirmations;
import io.raftify.benchmarks.shop.app.Drafts;
import io.raftify.benchmarks.shop.app.RandomOrders;
import io.raftify.benchmarks.shop.app.Shop;
import io.raftify.replication.PendingTimers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The shop on three members. Callers run in the leader's process. */
final class BeanShop implements ShopSystem {

    /** The bytes that two of the members allocated for each call of a round. */
    record Allocation(Job job, double leader, double follower) {}

    /** The first snapshot makes the JIT compile again. */
    static final int WARM_UP_SNAPSHOTS = 2;

    /** Another system's load can starve the idle members, and a new leader would have to warm up again. */
    static final List<String> PROPERTIES = List.of(
            "--raftify.election.timeout=10s",
            "--raftify.election.heartbeat-interval=100ms",
            "--raftify.proposal.timeout=60s",
            "--raftify.read.timeout=60s");

    private final String name;
    private final List<Job> jobs;
    private final Settings settings;
    private final RandomOrders orders;
    private final BeanCluster cluster;
    private final List<Allocation> allocations = new ArrayList<>();
    private Audit audit;

    /**
     * @param baseline a built checkout whose raftify modules replace those of this build
     * @param jobs of one kind: saves, pages, or commands that place orders
     */
    BeanShop(String name, @Nullable Baseline baseline, Settings settings, Job... jobs) {
        this.name = name;
        this.jobs = List.of(jobs);
        this.settings = settings;
        this.orders = new RandomOrders(settings.entries());
        this.audit = Audit.afterLoading(orders, this.jobs);
        this.cluster = new BeanCluster(
                (name + "-" + jobs[0]).toLowerCase(Locale.ROOT),
                jobs[0].saves() ? Drafts.class : Shop.class,
                HostProcess.starterClassPath(baseline),
                settings,
                PROPERTIES.toArray(String[]::new));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<Job> jobs() {
        return jobs;
    }

    @Override
    public void start() throws Exception {
        cluster.start(3);
        cluster.upgradeFormat();
        RandomOrders source = orders;
        List<Job> all = jobs;
        cluster.leader().run(host -> load(host, all, source));
        if (jobs.get(0).reads()) {
            // Queries trigger no snapshot, so the loaded rows would stay in the heap.
            awaitFollowers();
            new Snapshots(cluster).takeNow();
        }
    }

    private static void load(Host host, List<Job> jobs, RandomOrders orders) throws Exception {
        ShopClient client = new BeanClient(host);
        if (jobs.get(0).saves()) {
            jobs.forEach(job -> client.loadSaved(job, orders));
            return;
        }
        host.inBatches(0, orders.size(), host.bean(Shop.class)::open);
        if (jobs.get(0).reads()) {
            client.loadPages(orders);
        }
    }

    @Override
    public void warmUp() throws Exception {
        alternateJobs(jobs.get(0).reads() ? 1 : WARM_UP_SNAPSHOTS, settings.warmUp(), settings.time());
        allocations.clear();
    }

    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        HostProcess leader = cluster.leader();
        HostProcess follower = cluster.follower();
        return cluster.profile(job.name(), () -> {
            Work leaderBefore = workOf(leader);
            Work followerBefore = workOf(follower);
            Measurement result = drive(leader, job, time);
            awaitFollowers();
            audit = audit.plus(job, result);
            allocations.add(new Allocation(
                    job,
                    workOf(leader)
                            .perCallSince(leaderBefore, result.operations())
                            .bytes(),
                    workOf(follower)
                            .perCallSince(followerBefore, result.operations())
                            .bytes()));
            return result;
        });
    }

    /** A round of commands ends after a merge. So it pays for one snapshot and one merge, and leaves neither to the next system's round. */
    private Measurement drive(HostProcess leader, Job job, Duration time) throws Exception {
        int callers = settings.callers();
        RandomOrders source = orders;
        Snapshots snapshots = new Snapshots(cluster);
        leader.run(host -> {
            ShopClient client = new BeanClient(host);
            host.startCallers(callers, () -> client.call(job, source));
        });
        if (job.reads()) {
            return leader.call(host -> host.stopCallersAfter(time));
        }
        snapshots.awaitNext();
        return leader.call(host -> {
            Measurement calls = host.stopCallersAfter(Duration.ZERO);
            return job == Job.CHECKOUT ? untilEffectsHaveRun(host, calls) : calls;
        });
    }

    /** A checkout counts when its effect has run, so the round lasts until none is pending. */
    private static Measurement untilEffectsHaveRun(Host host, Measurement calls) throws Exception {
        long started = System.nanoTime();
        PendingTimers timers = host.bean(PendingTimers.class);
        Await.until("the effects to run", () -> timers.task(Shop.CONFIRM).pending() == 0);
        double seconds = calls.seconds() + (System.nanoTime() - started) / 1e9;
        return new Measurement(
                calls.latencies(), seconds, calls.operations(), calls.failures(), calls.cpuMicros(), calls.note());
    }

    private static Work workOf(HostProcess member) {
        return member.call(host -> Work.ofThisProcess());
    }

    private void awaitFollowers() throws Exception {
        long last = cluster.leader().call(host -> host.node().status().appliedIndex());
        for (HostProcess member : cluster.members()) {
            member.run(host -> host.node().awaitApplied(last, Await.LIMIT).join());
        }
    }

    /** Of the rounds since the warm-up. */
    List<Allocation> allocations(Job job) {
        return allocations.stream().filter(round -> round.job() == job).toList();
    }

    @Override
    public Duration cpu() {
        return cluster.cpu();
    }

    @Override
    public void audit() {
        Audit expected = audit;
        for (HostProcess member : cluster.members()) {
            member.run(host -> expected.check(new BeanClient(host)));
        }
        if (jobs.contains(Job.CHECKOUT)) {
            auditCheckouts();
        }
    }

    /** An effect may run twice, and events may be missed, so those counts need not be exact. */
    private void auditCheckouts() {
        long effects = 0;
        for (HostProcess member : cluster.members()) {
            effects += member.call(host -> {
                Timing.requireEqual(
                        "The number of expiry timers",
                        host.bean(Shop.class).size(),
                        host.bean(PendingTimers.class).task(Shop.EXPIRE).pending());
                if (host.bean(Confirmations.class).events() == 0) {
                    throw new IllegalStateException("No event of a checkout was delivered.");
                }
                return host.bean(Confirmations.class).effects();
            });
        }
        if (effects < audit.acknowledged()) {
            throw new IllegalStateException(
                    "Only %,d effects have run for %,d checkouts.".formatted(effects, audit.acknowledged()));
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
