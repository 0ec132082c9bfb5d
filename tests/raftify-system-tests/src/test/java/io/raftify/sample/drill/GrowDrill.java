package io.raftify.sample.drill;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One member grows to five, five lose their leader, and so do four; then each of the three that are left is restarted. All of it under
 * load, and no call may fail.
 */
final class GrowDrill {

    private static final Duration START = Duration.ofMinutes(10);

    /** A load balancer sends no more calls to a member that stops, if the member gives it the time to notice. */
    private static final long NOTICE_MILLIS = 1_000;

    private GrowDrill() {}

    static boolean run(Options options, Report report) {
        Ledger ledger = new Ledger();
        try (SampleCluster cluster = new SampleCluster(options, 1)) {
            report.event("starting one member; logs and data are in " + options.work());
            cluster.startAll();
            cluster.awaitReady(START, report);
            Buyers buyers = new Buyers(cluster, ledger, "order", new AtomicInteger(), options.clients());
            try (buyers) {
                buyers.sellFor(options.seconds(), report);
                for (boolean byItself : new boolean[] {true, false, true, false}) {
                    add(cluster, byItself, report);
                    buyers.sellFor(options.seconds(), report);
                }
                for (int i = 0; i < 2; i++) {
                    remove(cluster, cluster.awaitLeader(START), report);
                    buyers.sellFor(options.seconds(), report);
                }
                for (MemberProcess member : cluster.members()) {
                    stop(member);
                    member.start();
                    cluster.awaitReady(START, report);
                    report.event("restarted " + member.describe());
                    buyers.sellFor(options.seconds(), report);
                }
            }
            Audit audit = Audit.of(cluster, ledger);
            report.line("");
            ledger.print(report);
            report.zero("failed calls", ledger.failedCalls());
            audit.print(report);
            return report.good();
        }
    }

    private static void add(SampleCluster cluster, boolean byItself, Report report) {
        MemberProcess first = cluster.members().get(0);
        MemberProcess newcomer = cluster.newMember();
        if (byItself) {
            newcomer.set("raftify.cluster.join=true");
        }
        newcomer.start();
        if (!byItself) {
            first.raftify("add", newcomer.id(), newcomer.address());
        }
        cluster.awaitReady(START, report);
        SampleCluster.await(
                "all vote",
                START,
                () -> first.client()
                                .get("/actuator/raft")
                                .path("peers")
                                .valueStream()
                                .filter(peer -> peer.path("voter").asBoolean())
                                .count()
                        == cluster.members().size() - 1);
        report.event((byItself ? "joined: " : "added: ") + newcomer.describe());
    }

    private static void remove(SampleCluster cluster, MemberProcess leaving, Report report) {
        stop(leaving);
        cluster.members().remove(leaving);
        cluster.members().get(0).raftify("remove", leaving.id());
        report.event("removed the leader: " + leaving.describe());
    }

    private static void stop(MemberProcess member) {
        member.setInService(false);
        Pause.millis(NOTICE_MILLIS);
        member.stop();
    }
}
