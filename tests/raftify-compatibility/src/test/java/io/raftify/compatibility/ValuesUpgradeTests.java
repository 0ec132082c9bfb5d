package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/** Takes the buckets and metadata of preview 3 through a mixed cluster, a rollback and the format upgrade. */
@Tag("slow")
class ValuesUpgradeTests {

    private final List<MemberProcess> members = new ArrayList<>();
    private final List<Path> current = Jvm.classPath();
    private int customers;

    @AfterEach
    void stopMembers() throws InterruptedException {
        for (MemberProcess member : members) {
            member.stop(false);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void bucketsAndMetadataArriveWholeAfterTheUpgrade(int level) throws Exception {
        List<Path> released = ReleaseBuild.of(Release.PREVIEW_3).applicationClassPath();
        Path work = Path.of("target", "values-upgrade", "level-" + level).toAbsolutePath();
        FileSystemUtils.deleteRecursively(work);
        Files.createDirectories(work);
        LocalCluster.MEMBERS.forEach(id -> members.add(new MemberProcess(id, work)));
        MemberProcess n1 = members.get(0);
        MemberProcess n2 = members.get(1);
        MemberProcess n3 = members.get(2);
        String maxLevel = "--raftify.format.max-level=" + level;

        // The first command carries the initial values of its proposer, including fields that the release lacks.
        start(n1, current, maxLevel);
        start(n2, released, maxLevel);
        start(n3, released, maxLevel);
        members.forEach(MemberProcess::awaitReady);
        add(n1, 20);
        add(n3, 1_000);
        assertWhole(level);

        // Killed while it applies commands, so its last ones have no recorded digest.
        n3.lead();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> add(n3, 500));
        long idleIndex = appliedIndex(n2);
        await().atMost(LocalCluster.TIMEOUT).until(() -> load.isDone() || appliedIndex(n2) > idleIndex + 50);
        n2.stop(false);
        load.get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        start(n2, current, maxLevel);
        n2.awaitReady();
        n2.lead();
        add(n3, 20);
        assertWhole(level);

        // The release opens a snapshot of this version, and leads again.
        restart(n2, released, maxLevel);
        n2.lead();
        add(n1, 20);
        assertWhole(level);

        for (MemberProcess member : members) {
            restart(member, current);
        }
        CompletableFuture<Void> duringUpgrade = CompletableFuture.runAsync(() -> add(n3, 200));
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> n1.http().send("POST", "/actuator/raft/upgrade").statusCode() == 200);
        duringUpgrade.get(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        // Replays the entries on both sides of the upgrade.
        n2.stop(false);
        start(n2, current);
        for (MemberProcess member : members) {
            member.awaitReady();
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> !member.call("GET", "/customers/moving").asBoolean());
        }
        restart(n3, current);
        assertWhole(4);
    }

    private void start(MemberProcess member, List<Path> version, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(Customers.OPTIONS);
        arguments.addAll(List.of(options));
        member.start(version, members, arguments.toArray(String[]::new));
    }

    private void restart(MemberProcess member, List<Path> version, String... options) throws Exception {
        member.stop(true);
        start(member, version, options);
        member.awaitReady();
    }

    private void add(MemberProcess member, int count) {
        assertThat(member.call("POST", "/customers/" + customers + "/" + (customers + count)))
                .isEmpty();
        customers += count;
    }

    private static long appliedIndex(MemberProcess member) {
        return member.call("GET", "/actuator/raft").required("appliedIndex").asLong();
    }

    private void assertWhole(int level) {
        for (MemberProcess member : members) {
            member.awaitReady();
            assertThat(member.call("GET", "/customers/0/" + customers))
                    .as("see %s", member.log())
                    .isEmpty();
        }
        for (MemberProcess member : members) {
            assertThat(member.call("GET", "/actuator/raft").at("/format/level").asInt())
                    .isEqualTo(level);
            assertThat(member.log())
                    .content(StandardCharsets.ISO_8859_1)
                    .doesNotContainIgnoringCase("diverged")
                    .doesNotContain("Divergence from", "Changed code", "would change acknowledged data");
        }
    }
}
