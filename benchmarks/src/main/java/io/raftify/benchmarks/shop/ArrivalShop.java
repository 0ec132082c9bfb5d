package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.ChildJvm;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.app.Order;
import io.raftify.benchmarks.shop.app.RandomOrders;
import io.raftify.benchmarks.shop.app.Shop;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The shop on three members with the default settings. The members' processes place the orders. */
final class ArrivalShop implements AutoCloseable {

    private static final int MEMBERS = 3;

    /** Lets every process receive its task before the period begins. */
    private static final Duration LEAD = Duration.ofMillis(500);

    private final ExecutorService threads = Executors.newFixedThreadPool(MEMBERS);
    private final Settings settings;
    private final RandomOrders orders;
    private final BeanCluster cluster;
    private Audit audit;

    ArrivalShop(@Nullable Baseline baseline, Settings settings) {
        this.settings = settings;
        this.orders = new RandomOrders(settings.entries());
        this.audit = Audit.afterLoading(orders, List.of(Job.PLACE));
        this.cluster = new BeanCluster(
                baseline == null ? "bean" : "baseline", Shop.class, HostProcess.starterClassPath(baseline), settings);
    }

    void start() throws Exception {
        cluster.start(MEMBERS);
        cluster.upgradeFormat();
        int size = orders.size();
        cluster.leader().run(host -> host.inBatches(0, size, host.bean(Shop.class)::open));
    }

    /** These callers wait for their answers, so they cannot overload members that are still cold. */
    void warmUp() throws Exception {
        RandomOrders source = orders;
        int callers = Math.max(1, settings.callers() / MEMBERS);
        Duration time = settings.warmUp();
        List<Measurement> measurements = onAllMembers(host -> {
            Shop shop = host.bean(Shop.class);
            host.startCallers(callers, () -> place(shop, source).join());
            return host.stopCallersAfter(time);
        });
        for (Measurement calls : measurements) {
            audit = audit.plus(Job.PLACE, calls);
        }
    }

    /** Begins when the members have applied all earlier orders. Each member places a third of the new ones. */
    ArrivalCounts offer(int perSecond) throws Exception {
        awaitApplied();
        RandomOrders source = orders;
        Duration time = settings.time();
        List<ArrivalCounts> shares = cluster.profile("arrivals-" + perSecond, () -> {
            Instant start = Instant.now().plus(LEAD);
            return onAllMembers(host -> {
                Shop shop = host.bean(Shop.class);
                return new Arrivals(start, time).offer((double) perSecond / MEMBERS, () -> place(shop, source));
            });
        });

        ArrivalCounts counts = shares.stream().reduce(ArrivalCounts::plus).orElseThrow();
        audit = audit.plus(counts);
        return counts;
    }

    Measurement paceOnLeader(int perSecond, Duration time) throws Exception {
        return pace(cluster.leader(), perSecond, time);
    }

    Measurement paceOnFollower(int perSecond, Duration time) throws Exception {
        return pace(cluster.follower(), perSecond, time);
    }

    /** All orders arrive on one member, whose callers wait for their answers. */
    private Measurement pace(HostProcess member, int perSecond, Duration time) {
        RandomOrders source = orders;
        int callers = settings.callers();
        Measurement calls = member.call(host -> {
            ShopClient client = new BeanClient(host);
            host.startPacedCallers(callers, perSecond, () -> client.call(Job.PLACE, source));
            return host.stopCallersAfter(time);
        });
        audit = audit.plus(Job.PLACE, calls);
        return calls;
    }

    /** Each caller places its next order as soon as it has an answer. */
    Measurement placeOnLeader(Duration time) throws Exception {
        RandomOrders source = orders;
        int callers = settings.callers();
        Measurement calls = cluster.leader().call(host -> {
            ShopClient client = new BeanClient(host);
            host.startCallers(callers, () -> client.call(Job.PLACE, source));
            return host.stopCallersAfter(time);
        });
        audit = audit.plus(Job.PLACE, calls);
        return calls;
    }

    long term() throws Exception {
        return cluster.leader().call(host -> host.node().status().term());
    }

    /** The bytes that the leader's last collections have left. A forced collection would hold up the cluster. */
    long usedHeap() throws Exception {
        return cluster.leader()
                .call(_ -> ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP
                                && !pool.getName().contains("Eden"))
                        .mapToLong(pool -> pool.getUsage().getUsed())
                        .sum());
    }

    /** Returns the seconds from the start of the process to its first answer. */
    double restartFollower() throws Exception {
        return cluster.restart(true);
    }

    private static CompletableFuture<Shop.Receipt> place(Shop shop, RandomOrders source) {
        Order order = source.next();
        return shop.placeAsync(order.id(), order);
    }

    void audit() throws Exception {
        awaitApplied();
        Audit expected = audit;
        for (HostProcess member : cluster.members()) {
            member.run(host -> expected.check(new BeanClient(host)));
        }
    }

    /** Orders with an unknown outcome can still be queued, so each member sends an empty command behind them. */
    private void awaitApplied() throws Exception {
        for (HostProcess member : cluster.members()) {
            member.run(host ->
                    host.inBatches(0, 1, (from, to) -> host.bean(Shop.class).placeAll(List.of())));
            member.awaitServing();
        }
    }

    private <T> List<T> onAllMembers(ChildJvm.Task<Host, T> task) throws Exception {
        List<Future<T>> running = new ArrayList<>();
        for (HostProcess member : cluster.members()) {
            running.add(threads.submit(() -> member.call(task)));
        }
        List<T> results = new ArrayList<>();
        for (Future<T> result : running) {
            results.add(result.get());
        }
        return results;
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        cluster.close();
    }
}
