package io.raftify.deployment;

import io.raftify.deployment.Availability.Uptime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a load balancer knows about one member. The last answer counts until the next one, so a paused member still gets calls. */
final class Probe {

    final Instance member;

    private final LedgerCluster cluster;
    private final List<Uptime> ended = new ArrayList<>();
    private volatile Instance.Status status;
    private @Nullable Long runningSince;

    Probe(LedgerCluster cluster, Instance member) {
        this.cluster = cluster;
        this.member = member;
        this.status = member.probe();
    }

    /** Blocks while the member is paused. */
    void ask() {
        Instance.Status previous = status;
        status = member.probe();
        if (status.ready() != previous.ready()) {
            cluster.log(member + (status.ready() ? " turns ready: " : " turns unready: ") + status.reason());
        }
        if (leads() && !member.name.equals(previous.leader())) {
            cluster.log(member + " leads");
        }
    }

    boolean takesCalls() {
        return member.isInRotation() && status.ready();
    }

    boolean leads() {
        return member.name.equals(status.leader());
    }

    /** The start of the JVM and a graceful stop do not count. */
    boolean runs() {
        Instance.Status last = status;
        return member.isInRotation()
                && member.process.isAlive()
                && !member.process.isPaused()
                && (last.started() || last.leader() != null);
    }

    /** Notes whether the member runs. This never waits for the member. */
    synchronized void sample() {
        boolean runs = runs();
        if (runs && runningSince == null) {
            runningSince = System.nanoTime();
        } else if (!runs && runningSince != null) {
            ended.add(new Uptime(member.name, runningSince, System.nanoTime()));
            runningSince = null;
        }
    }

    synchronized List<Uptime> uptimes() {
        List<Uptime> all = new ArrayList<>(ended);
        if (runningSince != null) {
            all.add(new Uptime(member.name, runningSince, Long.MAX_VALUE));
        }
        return all;
    }
}
