package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.cli.DataDirectories.Run;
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
    @Tag("slow")
    void failsWithoutALocation() {
        try (WebMember member = WebMember.start(directory.resolve("n1"), List.of(), EXPOSED)) {
            Run run = member.run("backups");

            assertThat(run.exitCode()).isEqualTo(Failure.REFUSED);
            assertThat(run.err()).contains("raftify.backup.location");
        }
    }
}
