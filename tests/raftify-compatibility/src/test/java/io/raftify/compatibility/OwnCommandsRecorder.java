package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.coordination.Lease;
import io.raftify.coordination.RaftLocks;
import io.raftify.replication.PendingTimers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.integration.metadata.ConcurrentMetadataStore;

/**
 * Records the logs and replay records of members that have run raftify's own commands, for timers, locks and values. n1 and n2 have no
 * snapshot, so they run all of those commands again when they start.
 */
final class OwnCommandsRecorder {

    static final List<String> REPLAYING = List.of("n1", "n2");

    private static final Duration SHORT_LEASE = Duration.ofSeconds(2);

    private OwnCommandsRecorder() {}

    static String directory(int level) {
        return "own-commands-level-" + level;
    }

    static void record(int level, Path work, Path baseline) throws IOException, InterruptedException {
        try (LocalCluster cluster = new LocalCluster(work)) {
            for (String id : LocalCluster.MEMBERS) {
                cluster.start(
                        id,
                        LocalCluster.MEMBERS,
                        DataRecorder.beansOption(level),
                        "--raftify.format.max-level=" + level);
            }
            LocalCluster.MEMBERS.forEach(cluster::ledger);
            useValues(cluster);
            useTimers(cluster, level);
            useLocks(cluster);
            assertThat(cluster.node("n1").formatLevel()).isEqualTo(level);

            Path archive = DataRecorder.saveAtRest(work, baseline.resolve("members.zip"));
            Path saved = work.resolveSibling(directory(level) + "-saved");
            Archives.extract(archive, saved);
            for (String id : REPLAYING) {
                assertThat(CliFacts.run("dump", "--commands", saved.resolve(id).toString()))
                        .contains("has no snapshot yet", "raftify.values.apply", "raftify.locks.apply")
                        .contains(level >= 3 ? "raftify.timers.update" : "raftify.timers.complete")
                        .contains("TRY", "ENQUEUE", "RENEW", "RELEASE", "EXPIRE");
            }
        }
    }

    private static void useValues(LocalCluster cluster) {
        Features features = cluster.context("n1").getBean(Features.class);
        assertThat(features.tryShedLock("job")).isTrue();
        assertThat(features.tryShedLock("job")).isFalse();
        ConcurrentMetadataStore metadata = cluster.context("n2").getBean(ConcurrentMetadataStore.class);
        metadata.put("offset", "1");
        assertThat(metadata.putIfAbsent("offset", "2")).isEqualTo("1");
        assertThat(metadata.replace("offset", "1", "3")).isTrue();
        assertThat(metadata.remove("offset")).isEqualTo("3");
    }

    /** One timer fires, and one stays pending. From level 3, recurring tasks run, and an effect becomes a dead letter. */
    private static void useTimers(LocalCluster cluster, int level) {
        Features features = cluster.context("n1").getBean(Features.class);
        PendingTimers timers = cluster.context("n1").getBean(PendingTimers.class);
        features.use("pending", Features.FOREVER);
        features.use("expired", Duration.ZERO);
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> timers.task("orders.expire").pending() == 1
                        && timers.task("orders.deliver").pending() == 0);
        if (level >= 3) {
            InvoiceDesk desk = cluster.context("n1").getBean(InvoiceDesk.class);
            desk.use("reminded");
            await().atMost(LocalCluster.TIMEOUT).until(() -> desk.isSettled(1));
        }
    }

    /** n3 keeps a lock beyond its first lease, and then stops, so that the lock expires and passes to a waiter. */
    private static void useLocks(LocalCluster cluster) throws InterruptedException {
        RaftLocks ofFirst = cluster.context("n1").getBean(RaftLocks.class);
        RaftLocks ofThird = cluster.context("n3").getBean(RaftLocks.class);
        assertThat(ofThird.acquire("door", SHORT_LEASE, LocalCluster.TIMEOUT)).isPresent();
        assertThat(ofFirst.acquire("door", SHORT_LEASE, Duration.ZERO)).isEmpty();
        assertThat(ofFirst.acquire("door", SHORT_LEASE, SHORT_LEASE)).isEmpty();
        cluster.stop("n3");
        try (Lease passed =
                ofFirst.acquire("door", SHORT_LEASE, LocalCluster.TIMEOUT).orElseThrow()) {
            assertThat(passed.valid()).isTrue();
        }
    }
}
