package io.raftify.compatibility;

import static io.raftify.compatibility.TillCluster.NEW_FEE;
import static io.raftify.compatibility.TillCluster.OLD_FEE;
import static io.raftify.compatibility.TillCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.DeploymentStatus;
import io.raftify.node.RaftException;
import io.raftify.replication.UnsupportedCommandException;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens what {@link DisagreementRecorder} recorded, and checks through the supported API that every answer of the release stays true.
 * The members start with the application's unchanged class files, as after an upgrade of raftify alone.
 */
@Tag("slow")
@ParameterizedClass
@MethodSource("releases")
class StoredDisagreementTests {

    private static final String[] ALL = LocalCluster.MEMBERS.toArray(String[]::new);

    private final Release release;

    @TempDir
    Path work;

    StoredDisagreementTests(Release release) {
        this.release = release;
    }

    static Stream<Release> releases() {
        return Release.tested().filter(Release::hasStandbys);
    }

    @Test
    void deploymentWithAStandbyContinuesAndFinishes() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.STANDBY)) {
            cluster.start(NEW_FEE, "n3");
            cluster.start(OLD_FEE, "n1", "n2");

            cluster.assertAnswer(content(DisagreementRecorder.STANDBY), "n3", "n1", "n2");
            assertThat(cluster.charge("n3", "canary")).isEqualTo(OLD_FEE);
            patiently("n3 stands by").untilAsserted(() -> {
                DeploymentStatus deployment = cluster.node("n1").deployment();
                assertThat(deployment.standbys()).containsExactly("n3");
                assertThat(deployment.deciding()).isEqualTo(deployment.builds().get("n1"));
            });

            for (String id : new String[] {"n2", "n1"}) {
                cluster.stop(id);
                cluster.start(NEW_FEE, id);
                cluster.content(id);
            }

            assertThat(cluster.charge("n3", "switched")).isEqualTo(NEW_FEE);
            assertThat(Stream.of("agreed", "copied", "logged"))
                    .as("retries")
                    .map(order -> cluster.charge("n3", order))
                    .containsOnly(OLD_FEE);
            cluster.assertAnswer(
                    "charges {agreed=1, canary=1, copied=1, logged=1, switched=2}, total 6, receipts {}", ALL);
        }
    }

    /** n1 stays down, so the cluster needs the standby's log. */
    @Test
    void standbyIsRolledBack() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.STANDBY)) {
            cluster.start(OLD_FEE, "n3", "n2");

            cluster.assertAnswer(content(DisagreementRecorder.STANDBY), "n3", "n2");
            assertThat(cluster.charge("n3", "copied")).isEqualTo(OLD_FEE);
            assertThat(cluster.charge("n3", "new")).isEqualTo(OLD_FEE);
            cluster.assertAnswer("charges {agreed=1, copied=1, logged=1, new=1}, total 4, receipts {}", "n3", "n2");
        }
    }

    @Test
    void unverifiedAmountOfAnotherBuildIsReplaced() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.DOUBT)) {
            cluster.start(NEW_FEE, "n3");
            cluster.start(OLD_FEE, "n1", "n2");

            cluster.assertAnswer(content(DisagreementRecorder.DOUBT), "n3", "n1", "n2");
            assertThat(cluster.charge("n3", "new")).isEqualTo(OLD_FEE);
            cluster.assertAnswer("charges {agreed=1, new=1, unverified=1}, total 3, receipts {}", ALL);
        }
    }

    /** Now n3 runs the deciding build, so only its stored data says that the amount is not to be trusted. */
    @Test
    void unverifiedAmountIsNotServedAfterARollback() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.DOUBT)) {
            cluster.start(OLD_FEE, "n3", "n1");

            cluster.assertAnswer(content(DisagreementRecorder.DOUBT), "n3", "n1");
            assertThat(cluster.charge("n3", "new")).isEqualTo(OLD_FEE);
            cluster.assertAnswer("charges {agreed=1, new=1, unverified=1}, total 3, receipts {}", "n3", "n1");
        }
    }

    @Test
    void disputedAmountIsNeverServed() throws Exception {
        assertOnlyTheRightAmountIsServed(DisagreementRecorder.DISPUTE);
    }

    @Test
    void amountOfADivergedMemberIsNeverServed() throws Exception {
        assertOnlyTheRightAmountIsServed(DisagreementRecorder.DIVERGED);
    }

    /** Without n2, no vote can show again that n3 is wrong. n3 may refuse to answer until it is repaired. */
    private void assertOnlyTheRightAmountIsServed(String recording) throws Exception {
        String content = content(recording);
        try (TillCluster cluster = open(recording)) {
            cluster.start(OLD_FEE, "n3", "n1");

            cluster.assertAnswer(content, "n1");
            assertThat(answerOrRefusal(cluster, "n3")).isIn(content, "refused");

            cluster.start(OLD_FEE, "n2");

            cluster.assertAnswer(content, "n2");
            patiently("n3 is repaired").until(() -> {
                if (((InternalNode) cluster.node("n1")).divergedPeers().contains("n3")) {
                    cluster.node("n3")
                            .repair(LocalCluster.TIMEOUT)
                            .exceptionally(busy -> null)
                            .join();
                }
                return !answerOrRefusal(cluster, "n3").equals("refused");
            });
            cluster.assertAnswer(content, "n3");
            assertThat(cluster.charge("n3", "new")).isEqualTo(OLD_FEE);
            cluster.assertAnswer("charges {agreed=1, disputed=1, new=1}, total 3, receipts {}", ALL);
        }
    }

    private static String answerOrRefusal(TillCluster cluster, String id) {
        try {
            return cluster.call(id, "content");
        } catch (RaftException unavailable) {
            return "refused";
        }
    }

    @Test
    void commandStaysDisabledUntilAnOperatorEnablesIt() throws Exception {
        try (TillCluster cluster = open(DisagreementRecorder.DISABLED)) {
            cluster.start(OLD_FEE, ALL);

            cluster.assertAnswer(content(DisagreementRecorder.DISABLED), ALL);
            for (String id : ALL) {
                assertThat(cluster.node(id).warnings().get("commandsDisabled")).contains("till.issue");
                assertThatThrownBy(() -> cluster.call(id, "issue", "second"))
                        .isInstanceOf(UnsupportedCommandException.class)
                        .hasMessageContaining("disabled");
                assertThat(cluster.charge(id, "new")).isEqualTo(OLD_FEE);
            }

            assertThat(cluster.node("n2").enableCommands()).isTrue();

            for (String id : ALL) {
                patiently(id + " has no warning")
                        .until(() -> !cluster.node(id).warnings().containsKey("commandsDisabled"));
            }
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
