package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Ports;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.app.JournalBank;
import io.raftify.seam.InternalNode;

/** The heap and the table file of one member whose journal cannot be sent, because nothing listens at the database's port. */
final class JournalBacklog {

    private static final int ENTRIES_PER_ACCOUNT = 1_000;

    private JournalBacklog() {}

    static void measure(Settings settings, Results table) throws Exception {
        long total = (long) settings.entries() * ENTRIES_PER_ACCOUNT;
        try (BeanCluster cluster =
                BeanBank.withJournal("jdbc:postgresql://" + Ports.nextAddress() + "/none", null, settings)) {
            cluster.start(1);
            cluster.upgradeFormat();
            HostProcess member = cluster.leader();
            long filled = 0;
            for (long size : new long[] {total / 10, total}) {
                long from = filled;
                member.run(host -> host.inBatches(
                        from, size, (first, end) -> host.bean(JournalBank.class).fill(first, end, null)));
                filled = size;
                new Snapshots(cluster).takeNow();
                long unsent = member.call(
                        host -> host.bean(JournalBank.Transfers.class).unsent());
                long heap = member.call(Host::liveHeap);
                long file = member.call(
                        host -> ((InternalNode) host.node()).tableSpace().fileBytes());
                table.add(
                        "A backlog of %,d entries".formatted(unsent),
                        "%,.0f MB of live heap, %,.0f MB of table file".formatted(heap / 1e6, file / 1e6));
            }
        }
    }
}
