package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.app.Show;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The sale on three members. Callers run in the leader's process. */
final class BeanSale implements ShopSystem {

    private final String name;
    private final Settings settings;
    private final BeanCluster cluster;
    private Sales sales = Sales.NONE;

    BeanSale(String name, @Nullable Baseline baseline, Settings settings) {
        this.name = name;
        this.settings = settings;
        this.cluster = new BeanCluster(
                name.toLowerCase(Locale.ROOT) + "-sale",
                Show.class,
                HostProcess.starterClassPath(baseline),
                settings,
                BeanShop.PROPERTIES.toArray(String[]::new));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<Job> jobs() {
        return List.of(Job.SALE);
    }

    @Override
    public void start() throws Exception {
        cluster.start(3);
        cluster.upgradeFormat();
    }

    @Override
    public void warmUp() throws Exception {
        alternateJobs(BeanShop.WARM_UP_SNAPSHOTS, settings.warmUp(), settings.time());
    }

    /** A round lasts from one snapshot to the next, so it pays for one snapshot and one merge. */
    @Override
    public Measurement run(Job job, Duration time) throws Exception {
        int callers = settings.callers();
        HostProcess leader = cluster.leader();
        Measurement round = cluster.profile(job.name(), () -> {
            Snapshots snapshots = new Snapshots(cluster);
            leader.run(host -> {
                Show show = host.bean(Show.class);
                host.startCallers(callers, () -> Sales.requireTicket(show.buy(Show.newBuyer())));
            });
            snapshots.awaitNext();
            return leader.call(host -> host.stopCallersAfter(Duration.ZERO));
        });
        sales = sales.plus(round);
        return round;
    }

    @Override
    public Duration cpu() {
        return cluster.cpu();
    }

    @Override
    public void audit() {
        Sales expected = sales;
        for (HostProcess member : cluster.members()) {
            member.run(host -> {
                Show show = host.bean(Show.class);
                expected.check(show.size(), show.left());
            });
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
