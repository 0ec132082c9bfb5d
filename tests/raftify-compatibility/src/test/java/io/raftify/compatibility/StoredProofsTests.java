package io.raftify.compatibility;

import static io.raftify.compatibility.TillCluster.NEW_FEE;
import static io.raftify.compatibility.TillCluster.OLD_FEE;
import static io.raftify.compatibility.TillCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The stored proofs of what each member has exposed still decide whether another build may run a command of the old build. Both tests
 * open {@link DisagreementRecorder#UNEXPOSED}, and their data differs only in the proof of n3.
 */
@Tag("slow")
@ParameterizedClass
@MethodSource("releases")
class StoredProofsTests {

    private static final String[] ALL = LocalCluster.MEMBERS.toArray(String[]::new);

    private final Release release;

    @TempDir
    Path work;

    StoredProofsTests(Release release) {
        this.release = release;
    }

    static Stream<Release> releases() {
        return Release.tested().filter(Release::hasExposureProofs);
    }

    @Test
    void proofsLetAnotherBuildDecideACommandThatHasReachedNobody() throws Exception {
        try (TillCluster cluster = open()) {
            startAllWithTheNewFee(cluster);

            cluster.assertAnswer("charges {agreed=1, in-flight=2}, total 3, receipts {}", ALL);
            assertThat(cluster.charge("n3", "in-flight")).isEqualTo(NEW_FEE);
            assertThat(cluster.charge("n3", "agreed")).isEqualTo(OLD_FEE);
        }
    }

    @Test
    void withoutOneProofTheCommandWaitsForTheOldBuild() throws Exception {
        try (TillCluster cluster = open()) {
            Files.delete(work.resolve("n3").resolve(DataRecorder.PROOF_FILE));
            startAllWithTheNewFee(cluster);
            // The members also wait for a moment before a takeover.
            patiently("all go on waiting for the old build")
                    .during(Duration.ofSeconds(5))
                    .untilAsserted(() -> assertWaitingForTheOldBuild(cluster, ALL));

            cluster.stop("n3");
            cluster.start(OLD_FEE, "n3");

            cluster.assertAnswer("charges {agreed=1, in-flight=1}, total 2, receipts {}", ALL);
            assertThat(cluster.charge("n1", "in-flight")).isEqualTo(OLD_FEE);
        }
    }

    /** n3 starts last. Otherwise it could elect n2, whose log lacks the command. */
    private static void startAllWithTheNewFee(TillCluster cluster) {
        cluster.start(NEW_FEE, "n1", "n2");
        patiently("both wait for the old build").untilAsserted(() -> assertWaitingForTheOldBuild(cluster, "n1", "n2"));
        cluster.start(NEW_FEE, "n3");
    }

    private static void assertWaitingForTheOldBuild(TillCluster cluster, String... ids) {
        for (String id : ids) {
            patiently(id + " waits for the old build")
                    .untilAsserted(
                            () -> assertThat(cluster.node(id).deployment().waitingFor())
                                    .contains("No running voter has the deciding build"));
        }
    }

    private TillCluster open() throws IOException, ClassNotFoundException {
        Archives.extract(release.file(DisagreementRecorder.UNEXPOSED + "/members.zip"), work);
        return new TillCluster(release.file(TillCluster.JAR), work);
    }
}
