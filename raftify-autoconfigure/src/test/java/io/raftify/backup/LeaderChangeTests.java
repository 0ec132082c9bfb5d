package io.raftify.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.ClusterChange;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.seam.InternalNode;
import io.raftify.testing.LocalMembers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Two real members with a schedule each, and one directory in which the test can hold up an upload. */
@Tag("slow")
class LeaderChangeTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final ConditionFactory PATIENTLY = await().atMost(TIMEOUT);

    private static final LocalMembers<ConfigurableApplicationContext> members = new LocalMembers<>();

    /** The members outlive a test, and so do the answers that they have announced. */
    private static final AtomicInteger requests = new AtomicInteger();

    private final List<BackupSchedule> schedules = new ArrayList<>();

    @TempDir
    Path location;

    @BeforeAll
    static void startMembers(@TempDir Path directory) {
        List<String> ids = List.of("n0", "n1");
        List<String> options = List.of("--raftify.cluster.name=shop", "--raftify.proposal.timeout=60s");
        LocalMembers.together(ids, id -> {
            SpringApplicationBuilder builder = new SpringApplicationBuilder(
                            BackupJobTests.Application.class, BackupJobTests.Counter.class)
                    .web(WebApplicationType.NONE)
                    .registerShutdownHook(false);
            members.start(id, () -> builder.run(members.arguments(id, directory.resolve(id), ids, options)));
        });
        members.context("n0").getBean(BackupJobTests.Counter.class).increment();
    }

    @AfterAll
    static void stopMembers() {
        members.close();
    }

    @AfterEach
    void stopSchedules() {
        schedules.forEach(BackupSchedule::close);
    }

    @Test
    void uploadThatTheNextLeaderRemovesIsNoFailure() {
        lead(0);
        HeldStore former = new HeldStore();
        former.uploads.drainPermits();
        BackupSchedule schedule = schedule(0, former);
        schedule(1, new HeldStore());
        PATIENTLY.until(former.uploads::hasQueuedThreads);

        lead(1);
        PATIENTLY.until(() -> verifiedBackups() > 0);
        int listings = former.listings.get();
        former.uploads.release();

        PATIENTLY.until(() -> former.listings.get() > listings);
        assertThat(schedule.warning()).isNull();
        assertThat(schedules).extracting(BackupSchedule::failures).containsOnly(0L);
    }

    @Test
    void uploadThatDisappearsUnderOneLeaderIsAFailure() throws IOException {
        lead(0);
        HeldStore store = new HeldStore();
        store.uploads.drainPermits();
        BackupSchedule schedule = schedule(0, store);
        PATIENTLY.until(store.uploads::hasQueuedThreads);

        store.discardIncomplete("shop/" + node(0).clusterId());
        store.uploads.release();

        PATIENTLY.until(() -> schedule.failures() == 1);
    }

    @Test
    void requestOfAFollowerGetsABackupThatBeganAfterIt() throws IOException {
        lead(0);
        HeldStore store = new HeldStore();
        store.uploads.drainPermits();
        schedule(0, store, HOUR);
        BackupSchedule follower = schedule(1, new HeldStore(), HOUR);
        PATIENTLY.until(store.uploads::hasQueuedThreads);
        members.context("n0").getBean(BackupJobTests.Counter.class).increment();
        long answered = node(0).readIndex(TIMEOUT).join();
        long request = requests.incrementAndGet();

        assertThat(follower.backUpNow(request, Duration.ofMillis(1)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
        store.uploads.release();

        String name = follower.backUpNow(request, TIMEOUT).join();
        assertThat(backup(name).index()).isGreaterThanOrEqualTo(answered);
        assertThat(follower.backUpNow(request, TIMEOUT).join()).isEqualTo(name);
        PATIENTLY.during(Duration.ofSeconds(2)).until(() -> verifiedBackups() == 2);
    }

    @Test
    void nextLeaderAnswersARequestThatItsPredecessorHasBegun() throws IOException {
        lead(0);
        HeldStore former = new HeldStore();
        BackupSchedule asked = schedule(0, former, HOUR);
        schedule(1, new HeldStore(), HOUR);
        PATIENTLY.until(() -> verifiedBackups() == 1);
        former.uploads.acquireUninterruptibly();
        long request = requests.incrementAndGet();
        assertThat(asked.backUpNow(request, Duration.ofMillis(1))).isCompletedExceptionally();
        PATIENTLY.until(former.uploads::hasQueuedThreads);

        lead(1);

        assertThat(backup(asked.backUpNow(request, TIMEOUT).join()).verified()).isTrue();
        assertThat(verifiedBackups()).isEqualTo(2);
        former.uploads.release();
    }

    private StoredBackup backup(String name) throws IOException {
        return StoredBackup.among(new DirectoryBackupStore(location).list("shop")).stream()
                .filter(backup -> backup.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Each change comes just after the leader has begun a backup, and so meets one of its first steps. */
    @Test
    void frequentChangesOfLeaderCauseNoFailure() {
        List<HeldStore> stores = List.of(new HeldStore(), new HeldStore());
        schedule(0, stores.get(0), Duration.ofMillis(1));
        schedule(1, stores.get(1), Duration.ofMillis(1));

        for (int round = 0; round < 30; round++) {
            lead(round % 2);
            members.context("n0").getBean(BackupJobTests.Counter.class).increment();
            AtomicInteger listings = stores.get(round % 2).listings;
            int before = listings.get();
            PATIENTLY.pollInterval(Duration.ofMillis(1)).until(() -> listings.get() > before);
        }

        PATIENTLY.until(() -> verifiedBackups() > 0);
        assertThat(schedules).extracting(BackupSchedule::failures).containsOnly(0L);
    }

    private static InternalNode node(int member) {
        return members.context("n" + member).getBean(InternalNode.class);
    }

    private static void lead(int member) {
        PATIENTLY.ignoreExceptions().until(() -> {
            node(member).change(ClusterChange.lead("n" + member), TIMEOUT).join();
            return node(member).status().leading();
        });
    }

    private BackupSchedule schedule(int member, BackupStore store) {
        return schedule(member, store, INTERVAL);
    }

    private BackupSchedule schedule(int member, BackupStore store, Duration interval) {
        BackupJob job = new BackupJob(node(member), store, interval, new Retention(2, 0), Clock.systemUTC(), Set.of());
        BackupSchedule schedule = new BackupSchedule(node(member), job, "the store", interval);
        schedules.add(schedule);
        schedule.start();
        return schedule;
    }

    private long verifiedBackups() throws IOException {
        return StoredBackup.among(new DirectoryBackupStore(location).list("shop")).stream()
                .filter(StoredBackup::verified)
                .count();
    }

    private final class HeldStore implements BackupStore {

        private final BackupStore real = new DirectoryBackupStore(location);
        private final AtomicInteger listings = new AtomicInteger();

        /** An upload needs the permit to finish. */
        private final Semaphore uploads = new Semaphore(1);

        @Override
        public void write(String name, Content content) throws IOException {
            real.write(name, out -> {
                content.writeTo(out);
                uploads.acquireUninterruptibly();
                uploads.release();
            });
        }

        @Override
        public void read(String name, OutputStream out) throws IOException {
            real.read(name, out);
        }

        @Override
        public SortedMap<String, Long> list(String directory) throws IOException {
            listings.incrementAndGet();
            return real.list(directory);
        }

        @Override
        public void delete(String name) throws IOException {
            real.delete(name);
        }

        @Override
        public void discardIncomplete(String directory) throws IOException {
            real.discardIncomplete(directory);
        }
    }
}
