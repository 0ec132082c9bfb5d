package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/** The pause after a recovery, beside the last release, which does not know it. */
@Tag("slow")
class RestoredPeersTests {

    private static final String READINESS = "/actuator/health/readiness";

    @Test
    void clusterThatTheReleaseHasRecoveredDoesNotPauseWhenItIsUpgraded() throws Exception {
        try (MixedCluster cluster = new MixedCluster("restored-peers/upgraded", List.of())) {
            cluster.foundOnTheRelease(4);
            MemberProcess survivor = recover(cluster);
            survivor.awaitReady();

            cluster.restart(survivor, cluster.current());

            assertThat(status(survivor).path("warnings").has("paused")).isFalse();
        }
    }

    @Test
    void pausedClusterTakesAMemberOfTheReleaseOnlyOnceItIsResumed() throws Exception {
        try (MixedCluster cluster = new MixedCluster("restored-peers/paused", List.of())) {
            cluster.foundOnTheRelease(4);
            cluster.restart(cluster.members().get(0), cluster.current());
            MemberProcess survivor = recover(cluster);
            MemberProcess joiner = cluster.members().get(1);
            FileSystemUtils.deleteRecursively(cluster.work().resolve("n2"));

            cluster.start(joiner, cluster.released(), "--raftify.cluster.join=true");

            await("the joiner is refused; see " + survivor.log())
                    .atMost(LocalCluster.TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Files.readString(survivor.log()).contains("would ignore that this cluster is paused"));
            assertThat(status(joiner).required("lastIndex").asLong()).isZero();
            assertThat(survivor.http().send("GET", READINESS).statusCode()).isEqualTo(503);

            survivor.call("POST", "/actuator/raft/resume");

            joiner.awaitReady();
            assertThat(joiner.call("GET", "/ledger")).isEqualTo(survivor.call("GET", "/ledger"));
        }
    }

    /** Kills all members but the first, which then begins a new cluster. */
    private static MemberProcess recover(MixedCluster cluster) {
        MemberProcess survivor = cluster.members().get(0);
        cluster.members().subList(1, 3).forEach(member -> member.stop(false));
        await("the recovery; see " + survivor.log())
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> survivor.http()
                                .send("POST", "/actuator/raft/recover?nodeId=n1")
                                .statusCode()
                        == 200);
        return survivor;
    }

    private static JsonNode status(MemberProcess member) {
        return member.call("GET", "/actuator/raft");
    }
}
