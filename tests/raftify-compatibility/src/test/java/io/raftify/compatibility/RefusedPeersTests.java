package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** An operator upgrades the first member although the others still have a property that this version has removed. */
@Tag("slow")
class RefusedPeersTests {

    /** The second property has also kept its cluster at format level 3. */
    @ParameterizedTest
    @CsvSource({"raftify.deployment.standby=false, 4", "raftify.compatibility=preview-4, 3"})
    void upgradedMemberWaitsUntilItsPeersHaveRemovedTheProperty(String property, int level) throws Exception {
        try (MixedCluster cluster = new MixedCluster("refused-peers/" + property.replace('=', '-'), List.of())) {
            cluster.foundOnTheRelease(level, "--" + property);
            MemberProcess upgraded = cluster.members().get(0);
            List<MemberProcess> others = cluster.members().subList(1, 3);

            upgraded.stop(true);
            cluster.start(upgraded, cluster.current());

            await("both peers are refused; see " + upgraded.log())
                    .atMost(LocalCluster.TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(status(upgraded)
                                    .path("peers")
                                    .valueStream()
                                    .map(peer -> peer.path("lastError").asString("")))
                            .hasSize(2)
                            .allMatch(error -> error.contains(property) && error.contains("back to preview 11")));
            long lastIndex = status(upgraded).required("lastIndex").asLong();
            JsonNode receipt = others.get(0).call("POST", "/ledger/beside-the-refusal");
            assertThat(upgraded.http().send("GET", "/actuator/health/readiness").statusCode())
                    .isEqualTo(503);
            assertThat(status(upgraded).required("lastIndex").asLong()).isEqualTo(lastIndex);

            others.forEach(member -> cluster.restart(member, cluster.released()));

            upgraded.awaitReady();
            assertThat(upgraded.call("POST", "/ledger/beside-the-refusal")).isEqualTo(receipt);
            assertServesBesideItsPeers(cluster, upgraded, 3);
        }
    }

    /** A report does not show this value. */
    @Test
    void peersWithTheBehaviorOfPreview3AreAccepted() throws Exception {
        try (MixedCluster cluster = new MixedCluster("refused-peers/preview-3", List.of())) {
            cluster.foundOnTheRelease(4, "--raftify.compatibility=preview-3");
            MemberProcess upgraded = cluster.members().get(0);

            cluster.restart(upgraded, cluster.current());

            assertServesBesideItsPeers(cluster, upgraded, 2);
        }
    }

    private static void assertServesBesideItsPeers(MixedCluster cluster, MemberProcess upgraded, int nextNumber) {
        upgraded.lead();
        assertThat(upgraded.call("POST", "/ledger/new").path("number").asInt()).isEqualTo(nextNumber);
        JsonNode ledger = upgraded.call("GET", "/ledger");
        cluster.members()
                .forEach(member -> assertThat(member.call("GET", "/ledger")).isEqualTo(ledger));
    }

    private static JsonNode status(MemberProcess member) {
        return member.call("GET", "/actuator/raft");
    }
}
