package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.cli.DataDirectories.Run;
import io.raftify.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** {@code raftify backups} against a member. */
class BackupsCommandTests {

    private static final String EXPOSED = "--management.endpoints.web.exposure.include=raft,raftbackups";

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void listsBackupsThatVerifyAccepts() {
        Path location = directory.resolve("backups");
        try (WebMember member =
                WebMember.start(directory.resolve("n1"), List.of(), EXPOSED, "--raftify.backup.location=" + location)) {
            await().atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .untilAsserted(() -> assertThat(member.succeeds("backups").out())
                            .contains("NAME", ".zip", "this", "NEWEST", "yes"));

            String name = JsonMapper.shared()
                    .readTree(member.succeeds("backups", "--json").out())
                    .at("/backups/0/name")
                    .asString();

            assertThat(DataDirectories.run("verify", location.resolve(name)).exitCode())
                    .isZero();
        }
    }

    @Test
    @Tag("extended")
    void nowPrintsTheNameOfANewBackupThatCountsTowardKeep() {
        Path location = directory.resolve("backups");
        try (WebMember member = WebMember.start(
                directory.resolve("n1"),
                List.of(),
                "--raftify.backup.location=" + location,
                "--raftify.backup.keep=1",
                "--raftify.backup.keep-daily=0")) {
            member.addName();
            String first = member.succeeds("backups", "--now").out().strip();
            String second = member.succeeds("backups", "--now").out().strip();

            assertThat(second).isNotEqualTo(first);
            assertThat(DataDirectories.run("verify", location.resolve(second)).exitCode())
                    .isZero();
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.notExists(location.resolve(first)));
        }
    }

    @Test
    @Tag("slow")
    void nowPrintsTheErrorOfAFailedBackupAndSkipsTheBackoff() throws IOException {
        Path location = Files.createDirectory(directory.resolve("backups"));
        Path obstacle = Files.createFile(location.resolve("raftify"));
        // No cluster is founded beside a location that cannot be listed.
        String peer = "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one();
        WebMember.start(directory.resolve("n1"), List.of(), peer).close();
        try (WebMember member =
                WebMember.start(directory.resolve("n1"), List.of(), peer, "--raftify.backup.location=" + location)) {
            member.addName();
            // The backoff doubles with each failure, and so reaches five minutes.
            for (int failures = 0; failures < 10; failures++) {
                Run failed = member.run("backups", "--now");
                assertThat(failed.exitCode()).isEqualTo(Failure.REFUSED);
                assertThat(failed.err()).contains("The leader n1 has written no backup", "Check the store");
            }

            Files.delete(obstacle);

            String name = member.succeeds("backups", "--now", "--timeout=60").out();
            assertThat(location.resolve(name.strip())).exists();
        }
    }

    @Test
    @Tag("slow")
    void nowEndsAtItsTimeoutWithoutALeader() {
        try (WebMember member = WebMember.start(
                directory.resolve("n1"),
                List.of(),
                "--raftify.backup.location=" + directory.resolve("backups"),
                "--raftify.cluster.peers.n2=127.0.0.1:" + FreePorts.one())) {
            Run run = member.run("backups", "--now", "--timeout=2");

            assertThat(run.exitCode()).isEqualTo(Failure.NOT_YET);
            assertThat(run.err()).contains("check that the cluster has a leader");
        }
    }

    @Test
    @Tag("slow")
    void failsWithoutALocation() {
        try (WebMember member = WebMember.start(directory.resolve("n1"), List.of(), EXPOSED)) {
            for (Run run : List.of(member.run("backups"), member.run("backups", "--now"))) {
                assertThat(run.exitCode()).isEqualTo(Failure.REFUSED);
                assertThat(run.err()).contains("raftify.backup.location");
            }
        }
    }
}
