package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rollback after {@code raftify upgrade} is a mistake that must lose nothing. */
@Tag("slow")
class FormatLevelRollbackTests {

    @Test
    void releaseWithoutLevelsRejectsTheLogAndTheSnapshot(@TempDir Path work) throws Exception {
        List<Path> released = ReleaseBuild.of(Release.all().get(0)).applicationClassPath();
        List<Path> current = Jvm.classPath();
        MemberProcess member = new MemberProcess("n1", work);
        try {
            restart(member, released);
            member.awaitReady();

            // An existing cluster keeps its level even if it has no commands yet.
            restart(member, current);
            member.awaitReady();
            member.call("POST", "/ledger/key-1");
            assertThat(level(member)).isEqualTo(1);
            member.call("POST", "/actuator/raft/snapshot");
            assertThat(work.resolve("n1/tables")).doesNotExist();

            restart(member, released);
            member.awaitReady();
            member.call("POST", "/ledger/key-0");

            restart(member, current);
            member.awaitReady();
            member.call("POST", "/actuator/raft/upgrade");
            member.call("POST", "/ledger/key-2");

            restart(member, released);
            awaitRejection(member, "");

            restart(member, current);
            assertIntact(member);
            member.call("POST", "/actuator/raft/snapshot");

            restart(member, released);
            awaitRejection(member, "state cannot be read: it has ");

            restart(member, current);
            assertIntact(member);
        } finally {
            member.stop(false);
        }
    }

    private static void restart(MemberProcess member, List<Path> version) throws Exception {
        member.stop(false);
        Files.deleteIfExists(member.log());
        member.start(version, List.of(member));
    }

    private static void awaitRejection(MemberProcess member, String prefix) {
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(member.log())
                        .content(StandardCharsets.ISO_8859_1)
                        .contains(prefix + "format version 2"));
    }

    private static void assertIntact(MemberProcess member) {
        member.awaitReady();
        // Each of these keys was first used with another release or format level.
        assertThat(Stream.of("key-1", "key-0", "key-2")
                        .map(key -> member.call("POST", "/ledger/" + key)
                                .path("number")
                                .asInt()))
                .containsExactly(1, 2, 3);
        assertThat(member.call("GET", "/ledger").path("receipts").size()).isEqualTo(3);
        assertThat(level(member)).isEqualTo(4);
    }

    private static int level(MemberProcess member) {
        return member.call("GET", "/actuator/raft").path("format").path("level").asInt();
    }
}
