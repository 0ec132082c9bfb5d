package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes the buckets and metadata of the last release through a mixed cluster and a rollback. */
@Tag("slow")
class ValuesUpgradeTests {

    private int customers;

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void bucketsAndMetadataArriveWholeAfterTheUpgrade(int level) throws Exception {
        try (MixedCluster cluster = new MixedCluster("values-upgrade/level-" + level, Customers.OPTIONS)) {
            MemberProcess n1 = cluster.members().get(0);
            MemberProcess n2 = cluster.members().get(1);
            MemberProcess n3 = cluster.members().get(2);
            cluster.foundOnTheRelease(level);
            add(n3, 1_000);
            assertWhole(cluster, level);

            // Killed while it applies commands, so its last ones have no recorded digest.
            n3.lead();
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> add(n3, 500));
            long idleIndex = appliedIndex(n2);
            await().atMost(LocalCluster.TIMEOUT).until(() -> load.isDone() || appliedIndex(n2) > idleIndex + 50);
            n2.stop(false);
            load.get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            cluster.start(n2, cluster.current());
            n2.awaitReady();
            n2.lead();
            add(n2, 200);
            add(n3, 20);
            assertWhole(cluster, 4);

            // The release opens a snapshot of this version, and leads again.
            cluster.restart(n2, cluster.released());
            n2.lead();
            add(n1, 20);
            assertWhole(cluster, 4);

            // It replays the entries of both versions, at both levels.
            n3.stop(false);
            cluster.start(n3, cluster.current());
            for (MemberProcess member : cluster.members()) {
                member.awaitReady();
                await().atMost(LocalCluster.TIMEOUT)
                        .until(() -> !member.call("GET", "/customers/moving").asBoolean());
            }
            cluster.restart(n3, cluster.current());
            assertWhole(cluster, 4);
        }
    }

    private void add(MemberProcess member, int count) {
        assertThat(member.call("POST", "/customers/" + customers + "/" + (customers + count)))
                .isEmpty();
        customers += count;
    }

    private static long appliedIndex(MemberProcess member) {
        return member.call("GET", "/actuator/raft").required("appliedIndex").asLong();
    }

    private void assertWhole(MixedCluster cluster, int level) {
        for (MemberProcess member : cluster.members()) {
            member.awaitReady();
            assertThat(member.call("GET", "/customers/0/" + customers))
                    .as("see %s", member.log())
                    .isEmpty();
        }
        cluster.assertLevel(level);
        for (MemberProcess member : cluster.members()) {
            assertThat(member.log())
                    .content(StandardCharsets.ISO_8859_1)
                    .doesNotContainIgnoringCase("diverged")
                    .doesNotContain("Divergence from", "Changed code", "would change acknowledged data");
        }
    }
}
