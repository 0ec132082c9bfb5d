package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Rolls three processes from the last release to this version and back, under load and with unchanged configuration. */
@Tag("slow")
class RollingUpgradeTests {

    /** Both clients run throughout, so each meets the members of the release, mixed members and those of this version. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void allStateSurvivesAndClientsOfBothVersionsWork(int level) throws Exception {
        try (MixedCluster cluster = new MixedCluster("rolling-upgrade/level-" + level, Clients.MEMBER_OPTIONS)) {
            cluster.foundOnTheRelease(level);
            Clients calls = cluster.startClients();
            if (level >= 3) {
                // It needs dead letters and recurring tasks. Below that level, only the load uses the clients at first.
                calls.assertWork();
            }
            List<MemberProcess> members = cluster.members();
            // The holder is the member that gets killed. Its lease outlasts the test.
            members.get(1).call("POST", "/features/held/hold");
            JsonNode held = members.get(0).call("GET", "/features/held");
            assertThat(held.toString()).contains("orders.expire", "raftlocks lock held", "raftlocks shedlock held");
            Runnable afterEachStep = () -> {
                members.forEach(member ->
                        assertThat(member.call("GET", "/features/held")).isEqualTo(held));
                cluster.assertLevel(4);
                calls.assertWork();
            };

            try (Load load = load(cluster)) {
                load.awaitProgress();
                cluster.assertLevel(level);
                roll(cluster, cluster.current(), load, afterEachStep);
                roll(cluster, cluster.released(), load, afterEachStep);

                Set<String> keys = assertEachAcknowledgedOnce(members, load.finish());
                for (MemberProcess member : members) {
                    assertEachKeyUsedTheFeaturesOnce(member, keys, load.requests());
                    assertThat(member.log())
                            .content(StandardCharsets.ISO_8859_1)
                            .doesNotContainIgnoringCase("diverged");
                }
            }
        }
    }

    /** The replay records lack the last commands, so only members that recognize the deciding build as their own may continue. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void membersThatWereKilledUnderLoadServeAfterAnUpgradeOfRaftifyAlone(int level) throws Exception {
        try (MixedCluster cluster =
                new MixedCluster("rolling-upgrade/killed-level-" + level, List.of(Features.OPTION))) {
            cluster.foundOnTheRelease(level);
            List<MemberProcess> members = cluster.members();
            members.get(1).call("POST", "/features/held/hold");
            JsonNode held = members.get(0).call("GET", "/features/held");

            try (Load load = load(cluster)) {
                load.awaitProgress();
                members.get(0).call("POST", "/actuator/raft/snapshot");
                load.awaitProgress();
                members.parallelStream().forEach(member -> member.stop(false));
                load.throttle();
                for (String id : LocalCluster.MEMBERS) {
                    loseEndOfReplayRecord(cluster.work().resolve(id));
                }
                cluster.startAll(cluster.current());
                load.awaitProgress();
                load.awaitAnswersFromAll();

                Set<String> keys = assertEachAcknowledgedOnce(members, load.finish());
                cluster.assertLevel(4);
                for (MemberProcess member : members) {
                    assertThat(member.call("GET", "/features/held")).isEqualTo(held);
                    assertEachKeyUsedTheFeaturesOnce(member, keys, load.requests());
                    assertThat(member.log())
                            .content(StandardCharsets.ISO_8859_1)
                            .doesNotContainIgnoringCase("diverged", "different result");
                }
            }
        }
    }

    /** A kill under load usually loses the end of the record, which is buffered. This makes it certain. */
    private static void loseEndOfReplayRecord(Path dataDirectory) throws IOException {
        try (Stream<Path> files = Files.list(dataDirectory.resolve("replay"))) {
            Path newest = files.filter(file -> file.getFileName().toString().matches("\\d+\\.v1"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            byte[] record = Files.readAllBytes(newest);
            Files.write(newest, Arrays.copyOf(record, record.length * 3 / 4));
        }
    }

    private static void assertEachKeyUsedTheFeaturesOnce(MemberProcess member, Set<String> keys, int requests) {
        await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            JsonNode orders = member.call("GET", "/features").path("orders");
            assertThat(orders.size()).isEqualTo(keys.size() + 1);
            for (String key : keys) {
                JsonNode order = orders.path(key);
                assertThat(List.of(
                                order.path("placed").asInt(),
                                order.path("expired").asInt(),
                                order.path("deliveryIds").size()))
                        .as("%s: %s", key, order)
                        .containsOnly(1);
            }
        });
        JsonNode totals = member.call("GET", "/features");
        assertThat(totals.path("staleTokens").asInt()).isZero();
        assertThat(totals.path("pendingTimers").asInt()).isOne();
        // A retried request takes another token.
        assertThat(totals.path("consumedTokens").asInt()).isBetween(keys.size() + 1, requests + 1);
        assertThat(member.call("GET", "/actuator/raftlocks?prefix=key-")
                        .path("total")
                        .asInt())
                .isEqualTo(keys.size());
    }

    private static Load load(MixedCluster cluster) {
        return new Load(
                Stream.concat(cluster.members().stream(), cluster.clients().stream())
                        .map(MemberProcess::http)
                        .toList(),
                "/features/");
    }

    /** Returns the keys of the commands. */
    private static Set<String> assertEachAcknowledgedOnce(
            List<MemberProcess> members, Map<String, JsonNode> acknowledged) {
        for (MemberProcess member : members) {
            assertThat(member.call("POST", "/ledger/key-1")).isEqualTo(acknowledged.get("key-1"));
            JsonNode receipts = member.call("GET", "/ledger").path("receipts");
            assertThat(receipts.size()).isEqualTo(acknowledged.size());
            assertThat(receipts.valueStream().map(receipt -> receipt.path("key")))
                    .doesNotHaveDuplicates();
            receipts.forEach(receipt -> assertThat(receipt)
                    .isEqualTo(acknowledged.get(receipt.path("key").asString())));
        }
        System.out.println(acknowledged.size() + " commands survived");
        return acknowledged.keySet();
    }

    private static void roll(MixedCluster cluster, List<Path> version, Load load, Runnable afterEachStep) {
        List<MemberProcess> members = cluster.members();
        for (int i = 0; i < members.size(); i++) {
            MemberProcess member = members.get(i);
            JsonNode libraryBefore = member.call("GET", "/library");
            member.call("POST", "/actuator/raft/snapshot");
            load.awaitProgress();
            // The second member is killed, so that it replays a log tail that the other version wrote.
            member.stop(i != 1);
            load.awaitProgress();
            if (i == 0) {
                // The first member has to install a snapshot that the other version sends.
                compactLogs(members.subList(1, members.size()), load);
            }
            load.throttle();
            cluster.start(member, version);
            member.awaitReady();
            assertThat(member.call("GET", "/library")).isNotEqualTo(libraryBefore);
            load.awaitProgress();
            // Each version leads a mixed cluster.
            member.lead();
            load.awaitProgress();
            load.awaitAnswersFromAll();
            assertMembersAgree(members);
            afterEachStep.run();
        }
    }

    /** The log keeps the entries since the last snapshot but one. */
    private static void compactLogs(List<MemberProcess> running, Load load) {
        for (int i = 0; i < 2; i++) {
            running.forEach(member -> member.call("POST", "/actuator/raft/snapshot"));
            load.awaitProgress();
        }
    }

    /** Checked after each step, because a later snapshot installation could hide a divergence. */
    private static void assertMembersAgree(List<MemberProcess> members) {
        List<JsonNode> earlier = List.of();
        for (MemberProcess member : members) {
            member.awaitReady();
            List<JsonNode> receipts =
                    member.call("GET", "/ledger").path("receipts").valueStream().toList();
            assertThat(receipts.size()).isGreaterThanOrEqualTo(earlier.size());
            for (int i = 0; i < earlier.size(); i++) {
                assertThat(receipts.get(i)).as("see %s", member.log()).isEqualTo(earlier.get(i));
            }
            earlier = receipts;
        }
    }
}
