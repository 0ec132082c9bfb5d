package io.raftify.benchmarks.startup;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.app.Show;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;

/** Three new members that sell tickets. Each member's process has a third of the callers. */
final class NewCluster implements AutoCloseable {

    private static final int MEMBERS = 3;

    private final Settings settings;
    private final BeanCluster cluster;

    NewCluster(String name, Settings settings) {
        this.settings = settings;
        this.cluster = new BeanCluster(name, Show.class, HostProcess.starterClassPath(null), settings);
    }

    /** Returns the seconds until all members serve. */
    double start() throws Exception {
        long started = System.nanoTime();
        cluster.start(MEMBERS);
        return (System.nanoTime() - started) / 1e9;
    }

    /** A call is a command that buys a ticket, and a query that finds it. */
    Measurement sell(Duration time) throws InterruptedException {
        int callers = Math.max(1, settings.callers() / MEMBERS);
        for (HostProcess member : cluster.members()) {
            member.run(host -> {
                Show show = host.bean(Show.class);
                host.startCallers(callers, () -> buyAndFind(show));
            });
        }
        Thread.sleep(time.toMillis());
        return cluster.members().stream()
                .map(member -> member.call(host -> host.stopCallersAfter(Duration.ZERO)))
                .reduce(Measurement::plus)
                .orElseThrow();
    }

    private static void buyAndFind(Show show) {
        UUID buyer = Show.newBuyer();
        if (!show.buy(buyer) || !show.hasTicket(buyer)) {
            throw new IllegalStateException("A new buyer has no ticket.");
        }
    }

    /** Moves the leadership to a follower, and returns that member. */
    HostProcess promoteFollower() throws Exception {
        HostProcess leader = cluster.leader();
        leader.run(host -> host.node().handOverLeadership(Duration.ofSeconds(30)));
        HostProcess successor = cluster.leader();
        if (successor.equals(leader)) {
            throw new IllegalStateException("The leader has not handed over.");
        }
        return successor;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
