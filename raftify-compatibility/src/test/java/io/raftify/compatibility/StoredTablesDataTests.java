package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Opens the data of format level 2 that {@link DataRecorder} recorded: stored maps and idempotency keys in tables. */
class StoredTablesDataTests {

    /** The first release has no tables. */
    static Stream<Release> releases() {
        return Release.all().stream().skip(1);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("releases")
    void tablesOfAReleaseOpenWhole(Release release, @TempDir Path work) throws Exception {
        assertOpensWhole(release.file(DataRecorder.TABLES), work);
    }

    @Tag("slow")
    @Test
    void tablesOfThisBuildCanBeRecordedAsABaseline(@TempDir Path work) throws Exception {
        Path baseline = Files.createDirectory(work.resolve("baseline"));
        DataRecorder.recordTables(work.resolve("recording"), baseline);

        assertThat(Archives.read(baseline.resolve("members.zip"), name -> name.matches("n1/tables/.*\\.lmdb")))
                .hasSize(1);
        assertOpensWhole(baseline, work);
    }

    private static void assertOpensWhole(Path baseline, Path work) throws Exception {
        Archives.extract(baseline.resolve("members.zip"), work.resolve("members"));
        try (LocalCluster cluster = new LocalCluster(work.resolve("members"))) {
            LocalCluster.MEMBERS.forEach(id -> cluster.start(id, LocalCluster.MEMBERS, Journal.OPTION));
            assertWhole(cluster, LocalCluster.MEMBERS, baseline);
        }

        Archives.extract(baseline.resolve("backup.zip"), work.resolve("restored/n1"));
        try (LocalCluster cluster = new LocalCluster(work.resolve("restored"))) {
            cluster.start("n1", LocalCluster.MEMBERS, Journal.OPTION);
            cluster.node("n1").recover().get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertWhole(cluster, List.of("n1"), baseline);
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
        }
        StoredDataTests.assertOnlyNewKeysAreApplied(cluster.ledger("n1"), recorded);
    }
}
