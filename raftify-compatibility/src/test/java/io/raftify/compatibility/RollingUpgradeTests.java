package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/** Rolls three processes from the latest release to this version and back, under load and with unchanged configuration. */
@Tag("slow")
class RollingUpgradeTests {

    private final Path work = Path.of("target", "rolling-upgrade").toAbsolutePath();
    private final List<MemberProcess> members =
            LocalCluster.MEMBERS.stream().map(id -> new MemberProcess(id, work)).toList();

    @AfterEach
    void stopMembers() throws InterruptedException {
        for (MemberProcess member : members) {
            member.stop(false);
        }
    }

    @Test
    void everyAcknowledgedCommandIsAppliedExactlyOnce() throws Exception {
        List<Path> released = ReleaseBuild.of(Release.latest()).applicationClassPath();
        FileSystemUtils.deleteRecursively(work);
        Files.createDirectories(work);
        for (MemberProcess member : members) {
            member.start(released, members);
        }
        members.forEach(MemberProcess::awaitReady);

        Map<String, JsonNode> acknowledged;
        try (Load load = new Load(members.stream().map(MemberProcess::http).toList())) {
            load.awaitProgress();
            // Without Mockito, whose agent would slow down every start.
            roll(
                    Jvm.classPath().stream()
                            .filter(entry -> !entry.getFileName().toString().startsWith("mockito"))
                            .toList(),
                    load);
            roll(released, load);
            acknowledged = load.finish();
        }

        for (MemberProcess member : members) {
            assertThat(member.call("POST", "/ledger/key-1")).isEqualTo(acknowledged.get("key-1"));
            JsonNode receipts = member.call("GET", "/ledger").path("receipts");
            assertThat(receipts.size()).isEqualTo(acknowledged.size());
            assertThat(receipts.valueStream().map(receipt -> receipt.path("key")))
                    .doesNotHaveDuplicates();
            receipts.forEach(receipt -> assertThat(receipt)
                    .isEqualTo(acknowledged.get(receipt.path("key").asString())));
        }
        System.out.println(acknowledged.size() + " commands survived the upgrade and the rollback");
    }

    private void roll(List<Path> version, Load load) throws Exception {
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
            member.start(version, members);
            member.awaitReady();
            assertThat(member.call("GET", "/library")).isNotEqualTo(libraryBefore);
            load.awaitProgress();
            // Each version leads a mixed cluster.
            member.lead();
            load.awaitProgress();
            assertMembersAgree();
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
