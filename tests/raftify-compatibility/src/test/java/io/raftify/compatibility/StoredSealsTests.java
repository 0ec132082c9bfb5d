package io.raftify.compatibility;

import static io.raftify.compatibility.TillCluster.NEW_FEE;
import static io.raftify.compatibility.TillCluster.OLD_FEE;
import static io.raftify.compatibility.TillCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.FileSystemUtils;

/** The notes, seals, summaries and replay records that {@link DisagreementRecorder} recorded still decide whose state counts. */
@Tag("slow")
@ParameterizedClass
@MethodSource("releases")
class StoredSealsTests {

    private static final String[] ALL = LocalCluster.MEMBERS.toArray(String[]::new);

    private final Release release;

    @TempDir
    Path work;

    StoredSealsTests(Release release) {
        this.release = release;
    }

    static Stream<Release> releases() {
        return Release.tested().filter(Release::hasSeals);
    }

    /** No member of the new build could be confirmed without the replay record. */
    @Test
    void replayRecordLetsABuildWithTheSameResultsTakeOver() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.LOGGED)) {
            cluster.start(List.of("--raftify.deployment.revision=2"), OLD_FEE, ALL);

            cluster.assertAnswer(content(DisagreementRecorder.LOGGED), ALL);
            assertThat(cluster.charge("n2", "new")).isEqualTo(OLD_FEE);
        }
    }

    @Test
    void replayRecordStopsABuildWithOtherResults() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.LOGGED)) {
            cluster.start(NEW_FEE, ALL);

            for (String id : ALL) {
                assertThat(patiently(id + " is parked")
                                .until(() -> cluster.node(id).status().parked(), Objects::nonNull))
                        .contains("'till.charge'", "different result");
            }
        }
    }

    /** A member that contradicted a note or a seal would not serve. */
    @Test
    void notesAndSealsConfirmAReplayWithoutARecord() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.LOGGED)) {
            for (String id : ALL) {
                assertThat(FileSystemUtils.deleteRecursively(work.resolve(id + "/replay")))
                        .isTrue();
            }
            cluster.start(OLD_FEE, ALL);

            cluster.assertAnswer(content(DisagreementRecorder.LOGGED), ALL);
            assertThat(cluster.node("n1").deployment().standbys()).isEmpty();
        }
    }

    /** n1 stays down, so n2 learns the held command from the log of a member that computes another amount. */
    @Test
    void heldAnswerStaysTrueWithoutItsLeader() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.HELD)) {
            cluster.start(NEW_FEE, "n3");
            cluster.start(OLD_FEE, "n2");

            cluster.assertAnswer(content(DisagreementRecorder.HELD), "n3", "n2");
            assertThat(cluster.charge("n3", "held")).isEqualTo(OLD_FEE);
            assertThat(cluster.charge("n3", "new")).isEqualTo(OLD_FEE);
        }
    }

    /** Neither build has a quorum, so only the summaries say which one decides. */
    @Test
    void summaryKeepsTheSwitch() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.SWITCHED)) {
            cluster.start(OLD_FEE, "n1");
            cluster.start(NEW_FEE, "n3");

            cluster.assertAnswer(content(DisagreementRecorder.SWITCHED), "n1", "n3");
            assertThat(cluster.charge("n1", "agreed")).isEqualTo(OLD_FEE);
            assertThat(cluster.charge("n1", "new")).isEqualTo(NEW_FEE);
        }
    }

    private TillCluster open(String recording) throws IOException, ClassNotFoundException {
        Archives.extract(release.file(recording + "/members.zip"), work);
        return new TillCluster(release.file(TillCluster.JAR), work);
    }

    private String content(String recording) throws IOException {
        return Files.readString(release.file(recording + "/content.txt")).strip();
    }
}
