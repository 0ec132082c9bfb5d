package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.coordination.Lease;
import io.raftify.internal.FormatFeature;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.UnsupportedCommandException;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.scheduling.support.CronExpression;
import tools.jackson.databind.json.JsonMapper;

/**
 * Opens the data with tables that {@link DataRecorder} recorded: stored maps, idempotency keys and the {@link Features}, and from format
 * level 3 the {@link Invoices}, and from level 4 the {@link Catalog}.
 */
class StoredTablesDataTests {

    /** A test without any release fails, since it does not allow zero invocations. */
    static Stream<Release> releases() {
        return Release.tested().filter(Release::hasTables);
    }

    static Stream<Recording> recordings() {
        return releases()
                .flatMap(release -> release.tableLevels().stream()
                        .flatMap(
                                level -> release.stores().stream().map(store -> new Recording(release, level, store))));
    }

    /** What a new cluster of each release stores by default. */
    static Stream<Recording> defaults() {
        return releases().map(release -> new Recording(release, release.formatLevel(), "file"));
    }

    static Stream<Recording> othersOfTheLatestRelease() {
        return others().filter(recording -> recording.release().equals(Release.latest()));
    }

    static Stream<Recording> othersOfEarlierReleases() {
        return others().filter(recording -> !recording.release().equals(Release.latest()));
    }

    private static Stream<Recording> others() {
        return recordings().filter(recording -> defaults().noneMatch(recording::equals));
    }

    record Recording(Release release, int level, String store) {

        Path directory() {
            return release.file(DataRecorder.tablesDirectory(store, level));
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("defaults")
    void tablesOfAReleaseOpenWhole(Recording recording, @TempDir Path work) throws Exception {
        assertOpensWhole(recording.directory(), recording.level(), recording.store(), work);
    }

    @Tag("extended")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("othersOfTheLatestRelease")
    void tablesOpenWholeWithTheOtherStoresAndLevels(Recording recording, @TempDir Path work) throws Exception {
        assertOpensWhole(recording.directory(), recording.level(), recording.store(), work);
    }

    @Tag("slow")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("othersOfEarlierReleases")
    void theSameHoldsForEarlierReleases(Recording recording, @TempDir Path work) throws Exception {
        assertOpensWhole(recording.directory(), recording.level(), recording.store(), work);
    }

    @Tag("slow")
    @Test
    void tablesOfThisBuildCanBeRecordedAsABaseline(@TempDir Path work) throws Exception {
        Path baseline = Files.createDirectory(work.resolve("baseline"));
        DataRecorder.recordTables("file", 4, work.resolve("recording"), baseline);

        assertOpensWhole(baseline, 4, "file", work);
    }

    /** The effects fail until the end, so that they are in the snapshots and the backup of the new level. */
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("defaults")
    void tablesStayWholeAtTheHighestLevel(Recording recording, @TempDir Path work) throws Exception {
        Path baseline = recording.directory();
        String beans = DataRecorder.beansOption(recording.level());
        List<String> effects = Files.readAllLines(baseline.resolve("effects.txt"));
        int highest = FormatFeature.highestLevel();
        Path members = work.resolve("members");
        Path backup = work.resolve("backup.zip");
        Archives.extract(baseline.resolve("members.zip"), members);
        try (LocalCluster cluster = new LocalCluster(members)) {
            LocalCluster.MEMBERS.forEach(id -> cluster.start(
                    id, LocalCluster.MEMBERS, beans, Courier.UNAVAILABLE, "--raftify.format.max-level=" + highest));
            assertThat(DataRecorder.awaitAttempts(cluster)).isEqualTo(effects);
            RaftNode node = cluster.node("n1");
            PendingTimers timers = cluster.context("n1").getBean(PendingTimers.class);
            await().atMost(LocalCluster.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                node.upgradeFormat(LocalCluster.TIMEOUT, true).join();
                assertThat(node.formatLevel()).isEqualTo(highest);
                // Only rows on disk can be retried, and only once they have failed there.
                assertThat(timers.retry("orders.deliver", "logged")).isTrue();
            });
            assertThat(DataRecorder.awaitAttempts(cluster)).isEqualTo(effects);
            DataRecorder.snapshot(node);
            try (OutputStream out = Files.newOutputStream(backup)) {
                node.backUp(out);
            }
        }

        try (LocalCluster cluster = new LocalCluster(members)) {
            LocalCluster.MEMBERS.forEach(id -> cluster.start(id, LocalCluster.MEMBERS, beans));
            assertWhole(cluster, LocalCluster.MEMBERS, baseline, recording.level());
            assertThat(cluster.node("n3").formatLevel()).isEqualTo(highest);
        }

        Path restored = work.resolve("restored/n1");
        assertThat(CliFacts.run("restore", backup.toString(), restored.toString()))
                .contains("raftify recover");
        assertThat(CliFacts.run("describe", "snapshot", members.resolve("n1").toString()))
                .contains("n1");
        CliFacts.run("describe", "log", members.resolve("n1").toString());
        CliFacts.run("verify", members.resolve("n1").toString());
        try (LocalCluster cluster = new LocalCluster(work.resolve("restored"))) {
            cluster.start("n1", LocalCluster.MEMBERS, beans);
            cluster.node("n1").recover().get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            cluster.node("n1").resume(false, LocalCluster.TIMEOUT).join();
            assertWhole(cluster, List.of("n1"), baseline, recording.level());
            assertThat(cluster.node("n1").formatLevel()).isEqualTo(highest);
        }
    }

    private static void assertOpensWhole(Path baseline, int level, String store, Path work) throws Exception {
        Path members = baseline.resolve("members.zip");
        assertThat(Stream.of(DataRecorder.TABLES_FILE, "n1/snapshots/.*").map(files -> journalRowsIn(members, files)))
                .as("merged, unmerged and logged rows")
                .containsExactly(List.of(98), List.of(105));

        String[] options =
                DataRecorder.opening(level, DataRecorder.beansOption(level), "--raftify.storage.type=" + store);
        Archives.extract(members, work.resolve("members"));
        try (LocalCluster cluster = new LocalCluster(work.resolve("members"))) {
            LocalCluster.MEMBERS.forEach(id -> cluster.start(id, LocalCluster.MEMBERS, options));
            assertWhole(cluster, LocalCluster.MEMBERS, baseline, level);
            assertThat(cluster.node("n1").formatLevel()).isEqualTo(4);
        }

        Archives.extract(baseline.resolve("backup.zip"), work.resolve("restored/n1"));
        try (LocalCluster cluster = new LocalCluster(work.resolve("restored"))) {
            cluster.start("n1", LocalCluster.MEMBERS, options);
            cluster.node("n1").recover().get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            cluster.node("n1").resume(false, LocalCluster.TIMEOUT).join();
            assertWhole(cluster, List.of("n1"), baseline, level);
            assertThat(cluster.node("n1").formatLevel()).isEqualTo(4);
        }
    }

    /** Looks for one row of each of the three writes. */
    private static List<Integer> journalRowsIn(Path archive, String files) {
        try {
            String text = DataRecorder.text(archive, files);
            return Stream.of(98, 105, 115)
                    .filter(row -> text.contains(Journal.textOf(row)))
                    .toList();
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    private static void assertWhole(LocalCluster cluster, List<String> members, Path baseline, int level)
            throws IOException {
        Ledger.Statement recorded =
                JsonMapper.shared().readValue(baseline.resolve("statement.json"), Ledger.Statement.class);
        for (String id : members) {
            assertThat(cluster.ledger(id).statement()).as(id).isEqualTo(recorded);
            assertThat(cluster.context(id).getBean(Journal.class).content())
                    .as(id)
                    .isEqualTo(Files.readAllLines(baseline.resolve("journal.txt")));
            assertThat(((InternalNode) cluster.node(id)).keyBudget().policy()).isEqualTo(DataRecorder.LASTING_KEYS);
            Features features = cluster.context(id).getBean(Features.class);
            assertThat(features.content(DataRecorder.FEATURE_KEYS))
                    .as(id)
                    .hasSize(4 * DataRecorder.FEATURE_KEYS.size())
                    .isEqualTo(Files.readAllLines(baseline.resolve("features.txt")));
            assertThat(features.consumedTokens()).as(id).isEqualTo(DataRecorder.FEATURE_KEYS.size());
            if (level >= 3) {
                assertThat(DataRecorder.invoices(cluster, id))
                        .as(id)
                        .contains("buyer ann [logged-1, logged-3, merged-1, merged-3, unmerged-1, unmerged-3]")
                        .isEqualTo(Files.readAllLines(baseline.resolve("invoices.txt")));
            }
            if (level >= 4) {
                assertThat(DataRecorder.catalog(cluster, id))
                        .as(id)
                        .filteredOn(line -> !line.startsWith("visits"))
                        .hasSize(2 * DataRecorder.FEATURE_KEYS.size())
                        .allMatch(line -> line.endsWith("ignores case true, shared true, cycle true, constant true"));
                assertThat(DataRecorder.catalog(cluster, id))
                        .as(id)
                        .isEqualTo(Files.readAllLines(baseline.resolve("catalog.txt")));
            }
        }
        StoredDataTests.assertOnlyNewKeysAreApplied(cluster.ledger("n1"), recorded);
        assertFeaturesContinue(
                cluster.context("n1").getBean(Features.class),
                cluster.context("n1").getBean(Orders.class),
                Files.readAllLines(baseline.resolve("effects.txt")));
        if (level >= 3) {
            assertInvoicesContinue(cluster, members);
        }
    }

    private static void assertInvoicesContinue(LocalCluster cluster, List<String> members) {
        Invoices invoices = cluster.context("n1").getBean(Invoices.class);
        PendingTimers timers = cluster.context("n1").getBean(PendingTimers.class);
        List<String> deadLetters = timers.deadLetters("invoices.remind", PendingTimers.MAX_LISTED).stream()
                .map(dead -> dead.row().key() + " " + dead.id())
                .toList();
        assertThat(deadLetters).hasSameSizeAs(DataRecorder.FEATURE_KEYS);
        members.forEach(id -> cluster.context(id).getBean(Reminders.class).accept());
        assertThat(timers.retryDeadLetters("invoices.remind")).isEqualTo(deadLetters.size());
        await("the dead letters run in order, with their original ids")
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(invoices.runs("invoices.remind")).isEqualTo(deadLetters));

        // Both series started together.
        ZonedDateTime start =
                Instant.parse(invoices.runs("invoices.audit").get(0)).atZone(ZoneId.of(Invoices.ZONE));
        CronExpression monthly = CronExpression.parse(Invoices.MONTHLY);
        await("each month since the recording is closed once")
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> {
                    Instant now = timers.time().orElseThrow();
                    List<Instant> due = Stream.iterate(
                                    monthly.next(start),
                                    time -> !time.toInstant().isAfter(now),
                                    monthly::next)
                            .map(ZonedDateTime::toInstant)
                            .toList();
                    assertThat(invoices.runs("invoices.close"))
                            .map(Instant::parse)
                            .isEqualTo(due);
                    assertThat(timers.details("invoices.close").nextRun())
                            .isEqualTo(monthly.next(now.atZone(start.getZone())).toInstant());
                });

        InvoiceDesk desk = cluster.context("n1").getBean(InvoiceDesk.class);
        desk.use("new");
        assertThat(desk.invoices()).contains("buyer 円 [logged-2, merged-2, new-2, unmerged-2]");
    }

    private static void assertFeaturesContinue(Features features, Orders orders, List<String> effects) {
        await("the pending effects run with their original ids")
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(orders.all().entrySet())
                        .map(order -> order.getKey() + " "
                                + String.join(",", order.getValue().deliveryIds()))
                        .isEqualTo(effects));
        await("a command that the release never ran is held back until all members are heard")
                .atMost(LocalCluster.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(UnsupportedCommandException.class)
                .until(() -> !orders.cancelExpiry("absent", null));
        for (String key : DataRecorder.FEATURE_KEYS) {
            orders.place("order-" + key, key, Features.FOREVER, null);
            assertThat(orders.all().get(key).placed()).as(key).isOne();
            assertThat(orders.cancelExpiry(key, null)).as(key).isTrue();
            assertThat(features.tryLock(key, Duration.ofMinutes(1))).as(key).isEmpty();
            assertThat(features.tryShedLock(key)).as(key).isFalse();
        }
        assertThat(features.tryShedLock("new")).isTrue();
        try (Lease lease = features.tryLock("new", Duration.ofMinutes(1)).orElseThrow()) {
            assertThat(lease.token()).isGreaterThan(orders.highestToken());
        }
    }
}
