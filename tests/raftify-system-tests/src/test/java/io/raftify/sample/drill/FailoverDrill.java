package io.raftify.sample.drill;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Sells under load, kills the leader, restarts it, and counts. */
final class FailoverDrill {

    private static final Duration START = Duration.ofSeconds(120);

    /** From a moment before the kill, so that the gap begins at the last sale before it. */
    private static final long LEAD_IN_NANOS = 500_000_000L;

    private FailoverDrill() {}

    static boolean run(Options options, Report report) {
        Ledger ledger = new Ledger();
        try (SampleCluster cluster = new SampleCluster(options)) {
            report.event("starting three members; their logs and data are in " + options.work());
            cluster.startAll();
            cluster.awaitReady(START, report);
            report.event("ready; the leader is " + cluster.awaitLeader(START).describe());

            Buyers buyers = new Buyers(cluster, ledger, "order", new AtomicInteger(), options.clients());
            MemberProcess leader;
            long killedAt;
            long end;
            try (buyers) {
                report.event("selling with " + options.clients() + " buyers at all three members");
                buyers.sellFor(options.seconds(), report);
                // Asked only now: leadership may have moved under the load.
                leader = cluster.awaitLeader(START);
                killedAt = System.nanoTime();
                leader.kill();
                report.event("kill -9 " + leader.describe());
                leader.awaitEnd();
                buyers.sellFor(options.seconds(), report);
                report.event("restarting " + leader.id());
                leader.start();
                cluster.awaitReady(START, report);
                report.event(leader.describe() + " is back and ready");
                buyers.sellFor(options.seconds(), report);
                end = System.nanoTime();
            }
            report.event("no more buyers; waiting for the members to agree, then reading everything from each");
            Audit audit = Audit.of(cluster, ledger);

            report.line("");
            ledger.print(report);
            standStill(options, ledger.longestGap(killedAt - LEAD_IN_NANOS, end), report);
            audit.print(report);
            return report.good();
        }
    }

    private static void standStill(Options options, long nanos, Report report) {
        Duration largest = options.largestElectionTimeout();
        boolean within = nanos <= 2 * largest.toNanos();
        report.figure("selling stood still for", String.format("%.2f s", nanos / 1e9));
        report.line(String.format(
                "      = %.2f times the largest election timeout of %.1f s; at most 2 times is %s",
                (double) nanos / largest.toNanos(), largest.toMillis() / 1e3, within ? "kept" : "NOT KEPT"));
        if (options.strict()) {
            report.verdict("stand-still within its bound", within);
        }
    }
}
