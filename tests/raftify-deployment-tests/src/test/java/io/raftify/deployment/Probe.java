package io.raftify.deployment;

import io.raftify.deployment.Availability.Uptime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a load balancer knows about one member. The last answer counts until the next one, so a paused member still gets calls. */
final class Probe {

    final Instance member;

    /** Whether a fault keeps the member from the leader. */
    volatile boolean cutOff;

    /** Whether a fault keeps the member from running commands at full speed. */
    volatile boolean slowed;

    private final LedgerCluster cluster;
    private final LargeCommands large;
    private final Periods atFullSpeed = new Periods(false);
    private final Periods atLowSpeed = new Periods(true);
    private final Periods backlogs = new Periods(false);
    private volatile Instance.Status status;

    Probe(LedgerCluster cluster, LargeCommands large, Instance member) {
        this.cluster = cluster;
        this.large = large;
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

    /** Notes the member's condition. This never waits for the member. */
    synchronized void sample() {
        long now = System.nanoTime();
        boolean counts = runs() && !cutOff;
        boolean slow = slowed;
        atFullSpeed.note(now, counts && !slow);
        atLowSpeed.note(now, counts && slow);
        backlogs.note(now, cluster.hasVolumes() && large.areBacklogAfter(status.appliedIndex()));
    }

    synchronized List<Uptime> uptimes() {
        return Stream.concat(atFullSpeed.stream(), atLowSpeed.stream()).toList();
    }

    synchronized List<Uptime> backlogs() {
        return backlogs.stream().toList();
    }

    /** The times in which one condition has held. */
    private final class Periods {

        private final boolean slow;
        private final List<Uptime> ended = new ArrayList<>();
        private @Nullable Long since;

        Periods(boolean slow) {
            this.slow = slow;
        }

        void note(long now, boolean holds) {
            if (holds && since == null) {
                since = now;
            } else if (!holds && since != null) {
                ended.add(new Uptime(member.name, since, now, slow));
                since = null;
            }
        }

        Stream<Uptime> stream() {
            return since == null
                    ? ended.stream()
                    : Stream.concat(ended.stream(), Stream.of(new Uptime(member.name, since, Long.MAX_VALUE, slow)));
        }
    }
}
