package io.raftify.cli;

import static io.raftify.cli.FullDiskCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.cli.FullDiskCluster.Orders;
import io.raftify.node.DiskFullException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.replication.PendingTimers;
import io.raftify.seam.InternalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps of docs/full-disk.md. Skipped without the right to mount small file systems. */
@NullMarked
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class FullDiskTests {

    private static final String TEXT = "x".repeat(1_000);
    private static final String SMALL_RESERVE = "raftify.storage.min-free-space=8MB";

    private final FullDiskCluster cluster = new FullDiskCluster();

    @TempDir
    Path root;

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"1,file,96,64", "1,lmdb,36,8", "1,rocksdb,128,64", "3,file,36,8", "3,lmdb,96,64"})
    void clearingAMapEndsTheShortage(int members, String store, int diskMegabytes, int reserveMegabytes)
            throws Exception {
        cluster.start(
                root,
                members,
                diskMegabytes,
                "raftify.storage.type=" + store,
                "raftify.storage.min-free-space=" + reserveMegabytes + "MB");
        DiskFullException full = cluster.fill(FullDiskTests::add);
        assertThatThrownBy(cluster.orders()::clear).isInstanceOf(DiskFullException.class);
        assertThat(full).hasMessageContaining("raftify reserve");
        int stored = cluster.orders().size();

        // The peers keep the log for n1 only if its compaction would not end their own shortage.
        for (int peer = 2; peer <= members; peer++) {
            cluster.disk("n" + peer).take((reserveMegabytes / 4L) << 20);
        }
        cluster.restart("n1");
        assertThat(cluster.orders().size()).isEqualTo(stored);
        for (int peer = 2; peer <= members; peer++) {
            cluster.disk("n" + peer).makeRoom();
        }
        cluster.fill(FullDiskTests::add);
        cluster.member("n" + members).succeeds("reserve", "orders.clear");
        assertThatThrownBy(() -> add(cluster.orders())).isInstanceOf(DiskFullException.class);
        cluster.orders().clear();

        cluster.awaitSpaceOnAll();
        cluster.member("n1").succeeds("reserve", "--close");
        assertThat(cluster.orders().size()).isOne();
        eventually()
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.tableSpace().fileBytes() < 1 << 20));
        cluster.fill(FullDiskTests::add);
        assertThat(cluster.orders().size()).isGreaterThan(stored / 2);
    }

    /** The member has no space to install the tables, so it depends on the entries that it has missed. */
    @ParameterizedTest
    @CsvSource({"file", "lmdb"})
    void aMemberThatMissedFewEntriesCatchesUpFromTheLog(String store) throws Exception {
        cluster.start(root, 3, 24, SMALL_RESERVE, "raftify.storage.type=" + store);
        cluster.fill(FullDiskTests::add);
        int stored = cluster.orders().size();
        // No compaction can end a shortage of this size.
        for (String name : List.of("n1", "n2", "n3")) {
            cluster.disk(name).leave(5 << 20);
        }
        cluster.member("n1").close();
        cluster.member("n2").succeeds("reserve", "orders.thin");
        Orders ofSecond = cluster.member("n2").context().getBean(Orders.class);

        // On a full disk, each entry leads to a snapshot.
        for (int i = 0; i < 2; i++) {
            long before = node("n2").status().commitIndex();
            retry(() -> ofSecond.thin(0, 0, ""));
            for (String name : List.of("n2", "n3")) {
                eventually().until(() -> node(name).status().snapshotIndex() > before);
            }
        }
        cluster.start("n1");

        assertThat(cluster.orders().size()).isEqualTo(stored);
    }

    @Test
    void theOpenReserveCompactsTheLogWithoutSpaceForANewSnapshot() throws Exception {
        cluster.start(root, 1, 64, SMALL_RESERVE);
        for (int i = 0; i < 8; i++) {
            cluster.orders().thin(0, 0, TEXT.repeat(500));
        }
        node().snapshot().get();
        add(cluster.orders());
        // One write takes the space, so the member has no time for another snapshot.
        cluster.disk("n1").take(cluster.disk("n1").free() - (400 << 10));

        cluster.member("n1").succeeds("reserve", "orders.clear");
        cluster.orders().clear();

        assertThat(cluster.orders().size()).isOne();
    }

    @Test
    void freePagesCountAfterARestart() throws Exception {
        cluster.start(root, 1, 32, SMALL_RESERVE);
        cluster.fill(FullDiskTests::add);

        cluster.restart("n1", "--raftify.storage.min-free-space=4MB");
        cluster.orders().clear();
        cluster.restart("n1");

        cluster.awaitSpaceOnAll();
        add(cluster.orders());
        assertThat(cluster.orders().size()).isEqualTo(51);
    }

    @Test
    void deletionsThatExceedTheReserveRunInSteps() throws Exception {
        cluster.start(root, 3, 24, SMALL_RESERVE);
        int stored = 50_000;
        while (cluster.orders().size() < stored) {
            cluster.orders().add(2_000, "x".repeat(100));
        }
        // Less than half of the reserve, so that followers store entries only while it is open.
        for (String name : List.of("n1", "n2", "n3")) {
            cluster.disk(name).leave(2 << 20);
        }

        cluster.fill(orders -> orders.thin(0, 0, ""));
        cluster.member("n2").succeeds("reserve", "orders.thin");
        for (long next = 0; next < stored; next += 500) {
            long from = next;
            retry(() -> cluster.orders().thin(from, 500, TEXT.repeat(100)));
        }

        assertThat(cluster.orders().size()).isEqualTo(stored / 10);
        eventually()
                .untilAsserted(() -> assertThat(cluster.nodes()).allSatisfy(node -> {
                    assertThat(node.tableSpace().freeBytes()).isGreaterThan(2 << 20);
                    assertThat(node.status().appliedIndex())
                            .isEqualTo(node().status().commitIndex());
                }));
    }

    @Test
    void choosingACommandThatAddsDataNeitherFillsTheDiskNorBlocksTheWayOut() throws Exception {
        cluster.start(root, 1, 48, "raftify.storage.min-free-space=32MB");
        cluster.fill(FullDiskTests::add);
        int stored = cluster.orders().size();

        cluster.member("n1").succeeds("reserve", "orders.add");
        assertThat(cluster.fill(FullDiskTests::add)).hasMessageContaining("raftify reserve");
        assertThat(cluster.orders().size()).isGreaterThan(stored);
        assertThat(cluster.disk("n1").free()).isGreaterThan(1 << 20);

        cluster.member("n1").succeeds("reserve", "orders.clear");
        cluster.orders().clear();
        cluster.awaitSpaceOnAll();
    }

    @Test
    void spaceForASnapshotOfALargeHeapStateIsKept() throws Exception {
        cluster.start(root, 1, 64, SMALL_RESERVE);
        cluster.orders().growHeap(10 << 20);
        node().snapshot().get();
        cluster.fill(FullDiskTests::add);

        cluster.member("n1").succeeds("reserve", "orders.clear");
        cluster.orders().clear();

        eventually()
                .until(() ->
                        node().tableSpace().fileBytes() - node().tableSpace().freeBytes() < 1 << 20);
        cluster.awaitSpaceOnAll();
    }

    @Test
    void effectsCompleteAndChosenTimersFire() throws Exception {
        cluster.start(root, 1, 32, SMALL_RESERVE);
        cluster.fill(FullDiskTests::add);
        cluster.disk("n1").leave(5 << 20);
        PendingTimers pending = cluster.member("n1").context().getBean(PendingTimers.class);
        cluster.member("n1").succeeds("reserve", "orders.plan");
        cluster.orders().plan(null);
        cluster.member("n1").succeeds("reserve", "--close");

        eventually().during(Duration.ofSeconds(2)).until(() -> cluster.mailer().sent() == 1);
        cluster.member("n1").succeeds("reserve");
        eventually().until(() -> pending.task("orders.mail").pending() == 0);
        assertThat(pending.task("orders.expire").pending()).isOne();
        cluster.member("n1").succeeds("reserve", "orders.expire");

        eventually().until(() -> cluster.orders().size() == 0);
        cluster.awaitSpaceOnAll();
        assertThat(cluster.mailer().sent()).isOne();
    }

    @Test
    void idempotencyKeysExpireWithoutCommands() throws Exception {
        cluster.start(root, 1, 20, SMALL_RESERVE);
        cluster.fill(orders -> orders.echo(UUID.randomUUID().toString(), TEXT.repeat(10)));
        cluster.disk("n1").leave(5 << 20);
        WebMember member = cluster.member("n1");
        eventually().until(() -> node().status().storage().full() != null);
        assertThat(member.run("keys", "--retention=1s", "--minimum=0s").err()).contains("raftify reserve");

        member.succeeds("reserve");
        member.succeeds("keys", "--retention=1s", "--minimum=0s");

        cluster.awaitSpaceOnAll();
        add(cluster.orders());
    }

    @Test
    void aFollowerInstallsASnapshotWithinTheOpenReserve() throws Exception {
        cluster.start(root, 3, 96, "raftify.storage.min-free-space=64MB");
        add(cluster.orders());
        cluster.awaitSpaceOnAll();
        long stoppedAt = node("n3").status().lastIndex();
        cluster.member("n3").close();
        List<InternalNode> running = List.of(node("n1"), node("n2"));
        eventually().until(() -> {
            retry(() -> cluster.orders().add(1, TEXT));
            running.forEach(node -> node.snapshot().join());
            return running.stream().allMatch(node -> node.status().firstIndex() > stoppedAt + 10);
        });
        // Less than a quarter of the reserve, which a snapshot may use only while the reserve is open.
        cluster.disk("n3").leave(12 << 20);
        cluster.member("n1").succeeds("reserve", "orders.clear");

        cluster.start("n3");

        Orders ofThird = cluster.member("n3").context().getBean(Orders.class);
        eventually().until(() -> node("n3").status().snapshotIndex() > stoppedAt);
        assertThat(ofThird.size()).isEqualTo(cluster.orders().size());
        assertThat(node("n3").status().failure()).isNull();
    }

    /** Under load, a member of another build is almost never confirmed. It can compact its log only after the next seal. */
    @Test
    void anUnconfirmedFollowerStoresTheSealThatLetsItCompactItsLog() throws Exception {
        cluster.start(root, 3, 48, SMALL_RESERVE);
        add(cluster.orders());
        cluster.restart("n3", "--raftify.deployment.revision=2");
        for (int i = 0; i < 14; i++) {
            retry(() -> cluster.orders().thin(0, 0, TEXT.repeat(500)));
        }
        cluster.awaitSpaceOnAll();
        AtomicBoolean loading = new AtomicBoolean(true);
        Runnable caller = () -> {
            while (loading.get()) {
                retry(() -> cluster.orders().add(1, "order"));
            }
        };
        List<CompletableFuture<Void>> callers = IntStream.range(0, 8)
                .mapToObj(unused -> CompletableFuture.runAsync(caller, task -> new Thread(task).start()))
                .toList();

        try {
            long loadedFrom = node("n3").status().lastIndex();
            eventually().until(() -> node("n3").status().lastIndex() > loadedFrom + 100);
            assertThat(node("n3").status().storage().sizeBytes()).isGreaterThan(6 << 20);
            // One write leaves less than half of the reserve, so the member has no time to compact its log before.
            cluster.disk("n3").take(cluster.disk("n3").free() - (3_800 << 10));
            eventually().until(() -> cluster.disk("n3").free() > 8 << 20);
        } finally {
            loading.set(false);
        }

        callers.forEach(CompletableFuture::join);
        cluster.awaitSpaceOnAll();
    }

    private InternalNode node(String name) {
        return cluster.member(name).context().getBean(InternalNode.class);
    }

    private InternalNode node() {
        return cluster.nodes().get(0);
    }

    private static void add(Orders orders) {
        orders.add(50, TEXT);
    }

    /** For a command that may be repeated. A leadership transfer can interrupt it. */
    private static void retry(Runnable command) {
        eventually()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(failure -> failure instanceof OutcomeUnknownException
                        || (failure instanceof ProposalRejectedException && !(failure instanceof DiskFullException)))
                .untilAsserted(command::run);
    }
}
