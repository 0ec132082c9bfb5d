package io.raftify.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("slow")
@RaftClusterTest(
        timeout = "120s",
        properties = {"raftify.proposal.timeout=60s", "raftify.client.timeout=60s", "till.owner=test"})
class RehearsalTests {

    private static final Path SOURCES = Path.of("src/test/java/io/raftify/rehearsal");

    private static Path previousJar;

    @BeforeAll
    static void buildThePreviousVersion() throws IOException {
        Path classes = Files.createTempDirectory(Path.of("target"), "previous");
        Path till = Files.writeString(
                classes.resolve("Till.java"),
                Files.readString(SOURCES.resolve("Till.java")).replace("> 50", "> 100"));
        Files.writeString(classes.resolve("application.properties"), "till.release=previous");
        previousJar = Path.of(classes + ".jar");
        run(
                "javac",
                "-parameters",
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                till.toString(),
                SOURCES.resolve("TillApplication.java").toString());
        run("jar", "cf", previousJar.toString(), "-C", classes.toString(), ".");
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    @Test
    void deploysAnEditedRuleAndRollsItBack(RaftCluster cluster) {
        ApplicationVersion previous = ApplicationVersion.from(previousJar);
        cluster.startOver(previous);
        Till till = cluster.client().bean(Till.class);
        assertThat(till.pay(80)).isEqualTo(80);

        cluster.deploy(ApplicationVersion.current());
        assertThatIllegalArgumentException().isThrownBy(() -> till.pay(80));

        cluster.deploy(previous);
        assertThat(till.pay(80)).isEqualTo(160);
        cluster.awaitAgreement();
    }

    @Test
    void eachNodeKeepsTheBeansAndSettingsOfItsVersion(RaftCluster cluster) {
        cluster.startOver(ApplicationVersion.from(previousJar));
        RaftClusterNode old = cluster.leader();
        RaftClusterNode canary = cluster.follower();
        cluster.deploy(ApplicationVersion.current().withProperties("till.owner=canary"), canary);
        cluster.restart(canary);

        assertThat(canary.bean(Till.class).pay(5)).isEqualTo(5);
        assertThat(canary.context().containsBean("newcomer")).isTrue();
        assertThat(old.context().containsBean("newcomer")).isFalse();
        assertThat(settingsOf(canary)).isEqualTo("canary none");
        assertThat(settingsOf(old)).isEqualTo("test previous");
    }

    @Test
    void rejectsAPathWithoutTheApplicationBeforeItStopsANode(RaftCluster cluster, @TempDir Path empty) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ApplicationVersion.from(empty.resolve("missing.jar")))
                .withMessageContaining("does not exist");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.deploy(ApplicationVersion.from(empty)))
                .withMessageContaining("has no class " + TillApplication.class.getName());
        assertThat(cluster.nodes()).allMatch(RaftClusterNode::running);
    }

    private static String settingsOf(RaftClusterNode node) {
        return node.context().getEnvironment().resolvePlaceholders("${till.owner} ${till.release:none}");
    }
}
