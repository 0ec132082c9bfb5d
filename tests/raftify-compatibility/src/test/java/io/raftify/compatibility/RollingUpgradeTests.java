package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.DeploymentStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/** Rolls three processes from a release to this version and back, under load and with unchanged configuration. */
@Tag("slow")
class RollingUpgradeTests {

    private final List<MemberProcess> members = new ArrayList<>();
    private final List<MemberProcess> clients = new ArrayList<>();

    @AfterEach
    void stopMembers() throws InterruptedException {
        for (MemberProcess member : members) {
            member.stop(false);
        }
        for (MemberProcess client : clients) {
            client.stop(false);
        }
    }

    @Test
    void everyAcknowledgedCommandIsAppliedExactlyOnce() throws Exception {
        Release first = Release.all().get(0);
        List<Path> released = start(first);

        try (Load load = load("/ledger/")) {
            rollForwardAndBack(released, load, () -> {});
        }
    }

    static Stream<Release> releasesWithOnlyMembers() {
        return Release.tested().filter(release -> release.hasTables() && !release.hasClientMode());
    }

    static Stream<Release> releasesWithClients() {
        return Release.tested().filter(Release::hasClientMode);
    }

    @ParameterizedTest
    @MethodSource("releasesWithOnlyMembers")
    void storedMapsTimersAndLocksSurviveAtTheLevelOfTheRelease(Release release) throws Exception {
        rollWithFeatures(release, start(release, Features.OPTION), () -> {}, Features.OPTION);
    }

    /** Both clients run throughout, so each meets the members of the release, mixed members and those of this version. */
    @ParameterizedTest
    @MethodSource("releasesWithClients")
    void allStateSurvivesAndClientsOfBothVersionsWork(Release release) throws Exception {
        List<Path> released = start(release, Clients.MEMBER_OPTIONS);
        clients.add(new MemberProcess("released-client", workDirectory(release)));
        clients.add(new MemberProcess("current-client", workDirectory(release)));
        Clients calls = new Clients(members, clients);
        calls.start(released, Jvm.classPath());
        calls.assertWork();

        rollWithFeatures(release, released, calls::assertWork, Clients.MEMBER_OPTIONS);
    }

    static Stream<Release> releasesWithSeals() {
        return Release.tested().filter(Release::hasSeals);
    }

    /** The replay records lack the last commands, so only members that recognize the deciding build as their own may continue. */
    @ParameterizedTest
    @MethodSource("releasesWithSeals")
    void membersThatWereKilledUnderLoadServeAfterAnUpgradeOfRaftifyAlone(Release release) throws Exception {
        start(release, Features.OPTION);
        members.get(1).call("POST", "/features/held/hold");
        JsonNode held = members.get(0).call("GET", "/features/held");

        try (Load load = load("/features/")) {
            load.awaitProgress();
            members.get(0).call("POST", "/actuator/raft/snapshot");
            load.awaitProgress();
            members.parallelStream().forEach(member -> member.stop(false));
            load.throttle();
            for (String id : LocalCluster.MEMBERS) {
                loseEndOfReplayRecord(workDirectory(release).resolve(id));
            }
            members.forEach(member -> member.start(Jvm.classPath(), members, Features.OPTION));
            members.forEach(MemberProcess::awaitReady);
            load.awaitProgress();
            load.awaitAnswersFromAll();

            Set<String> keys = assertEachAcknowledgedOnce(load.finish());
            for (MemberProcess member : members) {
                assertThat(member.call("GET", "/features/held")).isEqualTo(held);
                assertEachKeyUsedTheFeaturesOnce(member, keys, load.requests());
                assertThat(member.log())
                        .content(StandardCharsets.ISO_8859_1)
                        .doesNotContainIgnoringCase("diverged", "different result");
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

    /** Preview 5 computes another id for the same application, and its members report no build. */
    @Test
    void anUnchangedApplicationBesidePreview5IsNotAdvisedToDeploy() throws Exception {
        start(Release.PREVIEW_5, Features.OPTION);
        members.get(0).call("POST", "/features/before");

        for (MemberProcess member : members.subList(0, 2)) {
            member.stop(true);
            member.start(Jvm.classPath(), members, Features.OPTION);
            member.awaitReady();
            members.get(2).lead();
            member.call("POST", "/features/during");

            JsonNode status = member.call("GET", "/actuator/raft");
            assertThat(status.required("warnings").has(DeploymentStatus.WARNING))
                    .as("%s", status)
                    .isFalse();
        }
    }

    private void rollWithFeatures(Release release, List<Path> released, Runnable afterEachStep, String... options)
            throws Exception {
        // The holder is the member that gets killed. Its lease outlasts the test.
        members.get(1).call("POST", "/features/held/hold");
        JsonNode held = members.get(0).call("GET", "/features/held");
        assertThat(held.toString()).contains("orders.expire", "raftlocks lock held", "raftlocks shedlock held");

        try (Load load = load("/features/")) {
            Set<String> keys = rollForwardAndBack(
                    released,
                    load,
                    () -> {
                        for (MemberProcess member : members) {
                            assertThat(member.call("GET", "/features/held")).isEqualTo(held);
                            assertThat(member.call("GET", "/actuator/raft")
                                            .at("/format/level")
                                            .asInt())
                                    .isEqualTo(release.formatLevel());
                        }
                        afterEachStep.run();
                    },
                    options);
            for (MemberProcess member : members) {
                assertEachKeyUsedTheFeaturesOnce(member, keys, load.requests());
                assertThat(member.log()).content(StandardCharsets.ISO_8859_1).doesNotContainIgnoringCase("diverged");
            }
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

    /** Returns the class path of the release. */
    private List<Path> start(Release release, String... options) throws Exception {
        List<Path> released = ReleaseBuild.of(release).applicationClassPath();
        Path work = workDirectory(release);
        FileSystemUtils.deleteRecursively(work);
        Files.createDirectories(work);
        LocalCluster.MEMBERS.forEach(id -> members.add(new MemberProcess(id, work)));
        for (MemberProcess member : members) {
            member.start(released, members, options);
        }
        members.forEach(MemberProcess::awaitReady);
        return released;
    }

    private static Path workDirectory(Release release) {
        return Path.of("target", "rolling-upgrade", release.revision()).toAbsolutePath();
    }

    private Load load(String route) {
        return new Load(
                Stream.concat(members.stream(), clients.stream())
                        .map(MemberProcess::http)
                        .toList(),
                route);
    }

    /** Returns the keys of the acknowledged commands. */
    private Set<String> rollForwardAndBack(List<Path> released, Load load, Runnable afterEachStep, String... options)
            throws Exception {
        load.awaitProgress();
        roll(Jvm.classPath(), load, afterEachStep, options);
        roll(released, load, afterEachStep, options);
        return assertEachAcknowledgedOnce(load.finish());
    }

    /** Returns the keys of the commands. */
    private Set<String> assertEachAcknowledgedOnce(Map<String, JsonNode> acknowledged) {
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

    private void roll(List<Path> version, Load load, Runnable afterEachStep, String... options) throws Exception {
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
            member.start(version, members, options);
            member.awaitReady();
            assertThat(member.call("GET", "/library")).isNotEqualTo(libraryBefore);
            load.awaitProgress();
            // Each version leads a mixed cluster.
            member.lead();
            load.awaitProgress();
            load.awaitAnswersFromAll();
            assertMembersAgree();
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
    private void assertMembersAgree() {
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
