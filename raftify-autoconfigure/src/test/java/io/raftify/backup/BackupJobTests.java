package io.raftify.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.member.FreePorts;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A real member, and a directory whose faults and clock the test controls. */
class BackupJobTests {

    private static final Instant NOON = Instant.parse("2026-03-10T12:00:00Z");
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static ConfigurableApplicationContext context;
    private static InternalNode node;

    @TempDir
    Path location;

    private FaultyStore store;
    private Retention retention = new Retention(2, 0);
    private String directory;

    @ImportAutoConfiguration(RaftifyAutoConfiguration.class)
    static class Application {}

    static class Counter {

        @ReplicatedState
        private long count;

        @ReplicatedCommand("increment")
        public long increment() {
            return ++count;
        }
    }

    @BeforeAll
    static void startMember(@TempDir Path dataDir) {
        context = new SpringApplicationBuilder(Application.class, Counter.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "raftify.node-id=n1",
                        "raftify.cluster.name=shop",
                        "raftify.data-dir=" + dataDir,
                        "raftify.proposal.timeout=60s",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one())
                .run();
        node = context.getBean(InternalNode.class);
        context.getBean(Counter.class).increment();
    }

    @AfterAll
    static void stopMember() {
        context.close();
    }

    @BeforeEach
    void openStore() {
        store = new FaultyStore();
        directory = "shop/" + node.clusterId();
    }

    @Test
    void backsUpOnlyWhenTheNewestIsOlderThanTheInterval() throws IOException {
        assertThat(job(NOON).age()).isNull();
        run(NOON);
        assertThat(run(NOON.plusSeconds(3599)).age()).isEqualTo(Duration.ofSeconds(3599));
        assertThat(times()).containsExactly(NOON);

        assertThat(run(at(1)).age()).isZero();
        run(at(2));

        assertThat(times()).containsExactly(at(2), at(1));
        assertThat(store.list("shop")).hasSize(4);
    }

    @Test
    void keepsTheLastBackupOfEachDayHoweverLongAgo() throws IOException {
        retention = new Retention(2, 3);
        for (int hours : new int[] {-24 * 400, -24 * 300, -24 * 300 + 1, -25, -24, 0, 1}) {
            plant(directory, at(hours), true);
        }

        run(at(2));

        assertThat(times()).containsExactly(at(2), at(1), at(-24), at(-24 * 300 + 1));
    }

    @Test
    void prunesNeitherOtherClustersNorUnknownFiles() throws IOException {
        retention = new Retention(1, 0);
        plant("shop/lost-cluster", at(-1), true);
        plant("shop/lost-cluster", at(0), true);
        plant("shop/lost-cluster", at(-2), false);
        for (String name : List.of("notes.txt", "manual.zip", "20261399T000000Z-1.zip", "old/20200101T000000Z-1.zip")) {
            store.write(directory + "/" + name, out -> out.write(1));
        }
        SortedMap<String, Long> before = store.list("shop");

        run(at(0));
        run(at(1));

        assertThat(store.list("shop")).containsAllEntriesOf(before).hasSize(before.size() + 2);
    }

    @Test
    void aClusterThatBeganEmptyNamesTheLatestBackupOfAnEarlierOne() throws IOException {
        plant("shop/lost-cluster", at(-2), true);
        plant("shop/lost-cluster", at(-1), true);
        plant("shop/lost-cluster", at(0), false);

        assertThat(run(at(0)).lineage().competing()).contains(StoredBackup.name("shop/lost-cluster", at(-1), 1));
        assertThat(run(at(1)).lineage().competing())
                .as("after a restart")
                .contains("raftify.backup.abandoned=lost-cluster");
    }

    @Test
    void theFirstClusterOfANameHasNothingToRestore() throws IOException {
        plant("other/cluster", at(-1), true);

        assertThat(run(at(0)).lineage().competing()).isNull();
    }

    @Test
    void writesNothingUnderAnIdThatTheClusterNoLongerHas() throws IOException {
        job(at(0)).run("replaced");

        assertThat(store.list("shop")).isEmpty();
    }

    @Test
    void aCorruptedUploadIsNoBackupAndPrunesNothing() throws IOException {
        retention = new Retention(1, 0);
        run(at(0));
        store.corrupts = true;
        BackupJob job = job(at(1));

        assertThatIOException().isThrownBy(() -> job.run(node.clusterId())).withMessageContaining("other bytes");
        assertThat(store.list("shop")).hasSize(2);

        store.deletes = false;
        assertThatIOException().isThrownBy(() -> job.run(node.clusterId())).withMessageContaining("other bytes");
        assertThat(store.list("shop")).hasSize(3);
        assertThatIOException().isThrownBy(() -> job.run(node.clusterId())).withMessageContaining("other bytes");
        assertThat(job.age()).isEqualTo(HOUR);
        assertThat(times()).containsExactly(at(0));

        store.corrupts = false;
        store.deletes = true;
        run(at(2));
        assertThat(times()).containsExactly(at(2));
        assertThat(store.list("shop")).hasSize(2);
    }

    @Test
    void theLeftoversOfAKilledLeaderDoNotCountAndAreRemoved() throws IOException {
        plant(directory, at(0), false);
        Path partial = Files.writeString(location.resolve(directory).resolve(".raftify-1.upload"), "half");

        run(at(0).plusSeconds(5));

        assertThat(times()).containsExactly(at(0).plusSeconds(5));
        assertThat(store.list("shop")).hasSize(2);
        assertThat(partial).doesNotExist();
    }

    @Test
    void backupsFromTheFutureNeitherDelayNorDisplaceOthers() throws IOException {
        Instant future = at(24 * 3650);
        run(future);
        run(future.plus(HOUR));
        String laterIndex = StoredBackup.name(directory, at(0), Integer.MAX_VALUE);
        store.write(laterIndex, out -> {});
        store.write(laterIndex + StoredBackup.CHECKSUM_SUFFIX, out -> {});

        context.getBean(Counter.class).increment();
        run(at(0).plusSeconds(1));
        BackupJob job = run(at(2));

        assertThat(job.age()).isZero();
        assertThat(job.beyondLog()).contains(laterIndex);
        assertThat(times()).containsExactly(at(0), at(2), at(0).plusSeconds(1));
    }

    @Test
    void aClockThatIsBehindKeepsTheBackupsWithTheMostCommands() throws IOException {
        run(at(0));
        run(at(1));

        for (int hour = 0; hour < 3; hour++) {
            context.getBean(Counter.class).increment();
            run(Instant.EPOCH.plus(HOUR.multipliedBy(hour)));
        }

        assertThat(times()).containsExactly(Instant.EPOCH.plusSeconds(7200), Instant.EPOCH.plus(HOUR));
    }

    @Test
    void aStoreThatDeletesNothingStillGetsBackupsAndPruningIsRetried() throws IOException {
        retention = new Retention(1, 0);
        run(at(0));
        plant(directory, at(-1), false);
        store.deletes = false;
        BackupJob job = job(at(1));

        assertThatIOException().isThrownBy(() -> job.run(node.clusterId())).withMessage("Access denied");
        assertThat(times()).containsExactly(at(1), at(0));

        store.deletes = true;
        job.run(node.clusterId());
        assertThat(store.list("shop")).hasSize(2);
    }

    @Test
    void aFullStoreIsReportedAndRetriedAndKeepsItsBackups() throws IOException {
        retention = new Retention(1, 0);
        run(at(0));
        store.full = true;
        try (BackupSchedule schedule = new BackupSchedule(node, job(at(1)), "there", Duration.ofSeconds(1))) {
            schedule.start();
            await().atMost(TIMEOUT).until(() -> schedule.failures() > 0);
            assertThat(schedule.warning()).contains("Backups to there fail (No space left on device)");
            assertThat(times()).containsExactly(at(0));

            store.full = false;
            await().atMost(TIMEOUT).until(() -> schedule.warning() == null);
            assertThat(times()).containsExactly(at(1));
        }
    }

    @Test
    void commandsAndSnapshotsContinueWhileTheStoreStalls() throws Exception {
        store.stall = new CountDownLatch(1);
        try (BackupSchedule schedule = new BackupSchedule(node, job(at(0)), "there", HOUR)) {
            schedule.start();
            assertThat(store.stalled.await(1, TimeUnit.MINUTES)).isTrue();

            context.getBean(Counter.class).increment();
            long later = node.snapshot().get(1, TimeUnit.MINUTES);
            store.stall.countDown();

            await().atMost(TIMEOUT).until(() -> !times().isEmpty());
            assertThat(new Lineages(store.list("shop"), Set.of())
                            .all(null)
                            .get(0)
                            .index())
                    .isLessThan(later);
            assertThat(schedule.failures()).isZero();
        }
    }

    private static Instant at(long hours) {
        return NOON.plus(HOUR.multipliedBy(hours));
    }

    private BackupJob job(Instant now) {
        return new BackupJob(node, store, HOUR, retention, Clock.fixed(now, ZoneOffset.UTC), Set.of());
    }

    /** With a new job each time, as after a change of leader. */
    private BackupJob run(Instant now) throws IOException {
        BackupJob job = job(now);
        job.run(node.clusterId());
        return job;
    }

    private void plant(String in, Instant time, boolean verified) throws IOException {
        String name = StoredBackup.name(in, time, 1);
        store.write(name, out -> out.write(1));
        if (verified) {
            store.write(name + StoredBackup.CHECKSUM_SUFFIX, out -> out.write(1));
        }
    }

    private List<Instant> times() throws IOException {
        return new Lineages(store.list("shop"), Set.of())
                .all(null).stream().map(StoredBackup::time).toList();
    }

    private final class FaultyStore implements BackupStore {

        private final BackupStore real = new DirectoryBackupStore(location);
        private final CountDownLatch stalled = new CountDownLatch(1);
        private volatile CountDownLatch stall = new CountDownLatch(0);
        private volatile boolean corrupts;
        private volatile boolean full;
        private volatile boolean deletes = true;

        @Override
        public void write(String name, Content content) throws IOException {
            real.write(
                    name,
                    out -> content.writeTo(new OutputStream() {
                        private int position;

                        @Override
                        public void write(int value) throws IOException {
                            stalled.countDown();
                            if (stall.getCount() > 0) {
                                await().atMost(TIMEOUT).until(() -> stall.getCount() == 0);
                            }
                            if (++position == 100 && full) {
                                throw new IOException("No space left on device");
                            }
                            out.write(position == 100 && corrupts ? value ^ 1 : value);
                        }

                        @Override
                        public void write(byte[] bytes, int offset, int length) throws IOException {
                            for (int i = 0; i < length; i++) {
                                write(bytes[offset + i]);
                            }
                        }
                    }));
        }

        @Override
        public void read(String name, OutputStream out) throws IOException {
            real.read(name, out);
        }

        @Override
        public SortedMap<String, Long> list(String in) throws IOException {
            return real.list(in);
        }

        @Override
        public void delete(String name) throws IOException {
            if (!deletes) {
                throw new IOException("Access denied");
            }
            real.delete(name);
        }

        @Override
        public void discardIncomplete(String in) throws IOException {
            real.discardIncomplete(in);
        }
    }
}
