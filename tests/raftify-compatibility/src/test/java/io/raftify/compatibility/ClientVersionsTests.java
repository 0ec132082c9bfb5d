package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client of the last release and a current one, in client mode and with {@code RaftClient}, against the members of either version. */
@Tag("slow")
class ClientVersionsTests {

    private static final String PATIENT = "--raftify.client.timeout=30s";

    @Test
    void membersOfTheLastReleaseServeBothThroughAFailover() throws Exception {
        try (MixedCluster cluster = new MixedCluster("client-versions/released", Clients.MEMBER_OPTIONS)) {
            cluster.startAll(cluster.released());
            cluster.startClients(PATIENT).assertWork();

            failOver(cluster);
        }
    }

    @Test
    void currentMembersServeBothThroughAFailover() throws Exception {
        try (MixedCluster cluster = new MixedCluster("client-versions/current", Clients.MEMBER_OPTIONS)) {
            cluster.startAll(cluster.current());
            cluster.startClients(PATIENT).assertWork();

            failOver(cluster);
        }
    }

    /** The clients identify their calls by keys at level 2, and by sessions afterwards. */
    @Test
    void noCallIsLostOrRepeatedWhileTheFirstUpgradedMemberRaisesTheLevel() throws Exception {
        try (MixedCluster cluster = new MixedCluster("client-versions/raised", Clients.MEMBER_OPTIONS)) {
            cluster.foundOnTheRelease(2);
            Clients calls = cluster.startClients(PATIENT);
            MemberProcess first = cluster.members().get(0);
            first.stop(true);

            assertNoCallIsLostOrRepeated(cluster, () -> {
                cluster.start(first, cluster.current());
                first.awaitReady();
                await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> cluster.assertLevel(4));
            });

            calls.assertWork();
        }
    }

    private static void failOver(MixedCluster cluster) throws Exception {
        MemberProcess leader = cluster.members().get(0);
        leader.lead();
        assertNoCallIsLostOrRepeated(cluster, () -> leader.stop(false));
    }

    private static void assertNoCallIsLostOrRepeated(MixedCluster cluster, Runnable event) throws Exception {
        MemberProcess survivor = cluster.members().get(2);
        int earlier = survivor.call("GET", "/ledger").path("count").asInt();
        try (UnkeyedCalls load = new UnkeyedCalls(cluster.clients())) {
            load.awaitProgress();
            event.run();
            load.awaitProgress();
            load.assertAppliedOnce(survivor, earlier);
        }
        for (MemberProcess client : cluster.clients()) {
            assertThat(client.call("GET", "/ledger")).isEqualTo(survivor.call("GET", "/ledger"));
        }
    }
}
