package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.coordination.Lease;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.UnsupportedCommandException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Opens the data of format level 2 that {@link DataRecorder} recorded: stored maps, idempotency keys and the {@link Features}. */
class StoredTablesDataTests {

    /** A test without any release fails, since it does not allow zero invocations. */
    static Stream<Release> releases() {
        return Release.all().stream().filter(Release::hasTables);
    }

    static Stream<Arguments> otherStores() {
        return StoredDataTests.withEachStore(releases()).filter(each -> !each.get()[1].equals("file"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void tablesOfAReleaseOpenWhole(Release release, @TempDir Path work) throws Exception {
        assertOpensWhole(release.file(DataRecorder.tablesDirectory("file")), "file", work);
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("otherStores")
    void tablesOpenWholeWithTheOtherStores(Release release, String store, @TempDir Path work) throws Exception {
        assertOpensWhole(release.file(DataRecorder.tablesDirectory(store)), store, work);
    }

    @Tag("slow")
    @Test
    void tablesOfThisBuildCanBeRecordedAsABaseline(@TempDir Path work) throws Exception {
        Path baseline = Files.createDirectory(work.resolve("baseline"));
        DataRecorder.recordTables("file", work.resolve("recording"), baseline);

        assertOpensWhole(baseline, "file", work);
    }

    /** The effects fail until the end, so that they are in the snapshots and the backup of the new level. */
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("releases")
    void tablesStayWholeAtTheHighestLevel(Release release, @TempDir Path work) throws Exception {
        Path baseline = release.file(DataRecorder.tablesDirectory("file"));
        List<String> effects = Files.readAllLines(baseline.resolve("effects.txt"));
        Path members = work.resolve("members");
        Path backup = work.resolve("backup.zip");
        Archives.extract(baseline.resolve("members.zip"), members);
        try (LocalCluster cluster = new LocalCluster(members)) {
            LocalCluster.MEMBERS.forEach(
                    id -> cluster.start(id, LocalCluster.MEMBERS, Features.OPTION, Courier.UNAVAILABLE));
            assertThat(DataRecorder.awaitAttempts(cluster)).isEqualTo(effects);
            RaftNode node = cluster.node("n1");
            PendingTimers timers = cluster.context("n1").getBean(PendingTimers.class);
            await().atMost(LocalCluster.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                node.upgradeFormat(LocalCluster.TIMEOUT).join();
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
            LocalCluster.MEMBERS.forEach(id -> cluster.start(id, LocalCluster.MEMBERS, Features.OPTION));
            assertWhole(cluster, LocalCluster.MEMBERS, baseline);
            assertThat(cluster.node("n3").formatLevel()).isEqualTo(3);
        }

        Path restored = work.resolve("restored/n1");
        assertThat(raftify("restore", backup.toString(), restored.toString())).contains("raftify recover");
        assertThat(raftify("describe", "snapshot", members.resolve("n1").toString()))
                .contains("n1");
        raftify("describe", "log", members.resolve("n1").toString());
        raftify("verify", members.resolve("n1").toString());
        try (LocalCluster cluster = new LocalCluster(work.resolve("restored"))) {
            cluster.start("n1", LocalCluster.MEMBERS, Features.OPTION);
            cluster.node("n1").recover().get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertWhole(cluster, List.of("n1"), baseline);
            assertThat(cluster.node("n1").formatLevel()).isEqualTo(3);
        }
    }

    /** Returns the output of a CLI command, which must succeed. */
    private static String raftify(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exit = CliFacts.commandLine().setOut(writer).setErr(writer).execute(arguments);
        assertThat(exit).as("%s", output).isZero();
        return output.toString();
    }

    private static void assertOpensWhole(Path baseline, String store, Path work) throws Exception {
        Path members = baseline.resolve("members.zip");
        assertThat(Stream.of(DataRecorder.TABLES_FILE, "n1/snapshots/.*").map(files -> journalRowsIn(members, files)))
                .as("merged, unmerged and logged rows")
                .containsExactly(List.of(98), List.of(105));

        String[] options = {Features.OPTION, "--raftify.storage.type=" + store};
        Archives.extract(members, work.resolve("members"));
        try (LocalCluster cluster = new LocalCluster(work.resolve("members"))) {
            LocalCluster.MEMBERS.forEach(id -> cluster.start(id, LocalCluster.MEMBERS, options));
            assertWhole(cluster, LocalCluster.MEMBERS, baseline);
        }

        Archives.extract(baseline.resolve("backup.zip"), work.resolve("restored/n1"));
        try (LocalCluster cluster = new LocalCluster(work.resolve("restored"))) {
            cluster.start("n1", LocalCluster.MEMBERS, options);
            cluster.node("n1").recover().get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertWhole(cluster, List.of("n1"), baseline);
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

    private static void assertWhole(LocalCluster cluster, List<String> members, Path baseline) throws IOException {
        Ledger.Statement recorded =
                JsonMapper.shared().readValue(baseline.resolve("statement.json"), Ledger.Statement.class);
        for (String id : members) {
            assertThat(cluster.ledger(id).statement()).as(id).isEqualTo(recorded);
            assertThat(cluster.context(id).getBean(Journal.class).content())
                    .as(id)
                    .isEqualTo(Files.readAllLines(baseline.resolve("journal.txt")));
            assertThat(cluster.node(id).keyBudget().policy()).isEqualTo(DataRecorder.LASTING_KEYS);
            Features features = cluster.context(id).getBean(Features.class);
            assertThat(features.content(DataRecorder.FEATURE_KEYS))
                    .as(id)
                    .hasSize(4 * DataRecorder.FEATURE_KEYS.size())
                    .isEqualTo(Files.readAllLines(baseline.resolve("features.txt")));
            assertThat(features.consumedTokens()).as(id).isEqualTo(DataRecorder.FEATURE_KEYS.size());
        }
        StoredDataTests.assertOnlyNewKeysAreApplied(cluster.ledger("n1"), recorded);
        assertFeaturesContinue(
                cluster.context("n1").getBean(Features.class),
                cluster.context("n1").getBean(Orders.class),
                Files.readAllLines(baseline.resolve("effects.txt")));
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
