package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/** Adds an index beside preview 3, rolls back, writes, and adds it again. */
@Tag("slow")
class IndexRollbackTests {

    private final List<MemberProcess> members = new ArrayList<>();
    private int round;

    private record Version(List<Path> classPath, Class<?> office, int level) {}

    @AfterEach
    void stopMembers() throws InterruptedException {
        for (MemberProcess member : members) {
            member.stop(false);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void indexIsNeverStale(int level) throws Exception {
        Version released =
                new Version(ReleaseBuild.of(Release.PREVIEW_3).applicationClassPath(), Tickets.Office.class, level);
        Version indexed = new Version(Jvm.classPath(), Tickets.IndexedOffice.class, level);
        Path work = Path.of("target", "index-rollback", "level-" + level).toAbsolutePath();
        FileSystemUtils.deleteRecursively(work);
        Files.createDirectories(work);
        LocalCluster.MEMBERS.forEach(id -> members.add(new MemberProcess(id, work)));
        for (MemberProcess member : members) {
            start(member, released);
        }
        members.forEach(MemberProcess::awaitReady);
        sellAndCompare();

        MemberProcess n2 = members.get(1);
        for (Version version : List.of(indexed, released, indexed)) {
            n2.stop(true);
            start(n2, version);
            n2.awaitReady();
            compare();
            sellAndCompare();
        }

        n2.stop(false);
        start(n2, indexed);
        n2.awaitReady();
        n2.lead();
        sellAndCompare();
        for (MemberProcess member : members) {
            assertThat(member.log()).content(StandardCharsets.ISO_8859_1).doesNotContainIgnoringCase("diverge");
        }
    }

    private void start(MemberProcess member, Version version) throws IOException {
        member.start(
                version.classPath,
                members,
                "--spring.main.sources=" + Tickets.Routes.class.getName() + "," + version.office.getName(),
                "--raftify.format.max-level=" + version.level,
                "--raftify.proposal.timeout=30s",
                "--raftify.read.timeout=30s");
    }

    private void sellAndCompare() {
        round++;
        assertThat(members.get(1).call("POST", "/tickets/" + round).asInt()).isEqualTo(round);
        compare();
    }

    private void compare() {
        List<Integer> expected = IntStream.range(0, Tickets.COUNT)
                .filter(id -> (id + round) % Tickets.BUYERS == 0)
                .boxed()
                .toList();
        for (MemberProcess member : members) {
            assertThat(member.call("GET", "/tickets/buyer0").valueStream().map(JsonNode::asInt))
                    .as("see %s", member.log())
                    .containsExactlyElementsOf(expected);
        }
    }
}
