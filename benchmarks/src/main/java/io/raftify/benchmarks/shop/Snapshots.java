package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.harness.Await;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.HostProcess;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Waits for the snapshots of a cluster's members, and for the merges that follow them. */
final class Snapshots {

    /** Long, because each poll takes processor time from a measured member. */
    private static final Duration POLL = Duration.ofMillis(200);

    private final List<HostProcess> members;
    private final List<Long> indexes;

    /** Remembers the latest snapshot of each member. */
    Snapshots(BeanCluster cluster) {
        members = cluster.members();
        indexes = members.stream().map(Snapshots::indexOf).toList();
    }

    /** Returns once every member has written and merged a later snapshot. */
    void awaitNext() throws Exception {
        for (int i = 0; i < members.size(); i++) {
            HostProcess member = members.get(i);
            long previous = indexes.get(i);
            poll("the next snapshot", () -> indexOf(member) > previous);
        }
        awaitMerges();
    }

    /** Moves all rows from the heap to the table file. */
    void takeNow() throws Exception {
        for (HostProcess member : members) {
            long applied = member.call(host -> host.node().status().appliedIndex());
            // A request can be answered by an older snapshot that is being written.
            poll(
                    "a snapshot of all rows",
                    () -> member.call(host -> host.node().snapshot().get(5, TimeUnit.MINUTES)) >= applied);
        }
        awaitMerges();
    }

    private void awaitMerges() throws Exception {
        for (HostProcess member : members) {
            poll("the merge of a snapshot", () -> !member.call(host -> isMerging()));
        }
    }

    private static long indexOf(HostProcess member) {
        return member.call(host -> host.node().status().snapshotIndex());
    }

    /** No status shows a merge, but each has a thread that ends with it. */
    private static boolean isMerging() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
                .anyMatch(thread -> thread != null && thread.getThreadName().matches("raftify-.*-merge-.*"));
    }

    private static void poll(String event, Callable<Boolean> condition) throws Exception {
        Await.until(event, () -> {
            Thread.sleep(POLL.toMillis());
            return condition.call();
        });
    }
}
