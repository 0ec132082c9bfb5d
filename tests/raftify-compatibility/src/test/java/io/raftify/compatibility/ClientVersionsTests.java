package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

/** A client of preview 4 and a current one, in client mode and with {@code RaftClient}, against the members of either version. */
@Tag("slow")
class ClientVersionsTests {

    private final List<MemberProcess> members = new ArrayList<>();
    private final List<MemberProcess> clients = new ArrayList<>();
    private final Clients calls = new Clients(members, clients);
    private final List<Path> current = Jvm.classPath();
    private final List<Path> released;

    ClientVersionsTests() throws Exception {
        released = ReleaseBuild.of(Release.PREVIEW_4).applicationClassPath();
    }

    @AfterEach
    void stopProcesses() {
        Stream.concat(clients.stream(), members.stream()).forEach(process -> process.stop(false));
    }

    @Test
    void membersOfPreview4ServeBothThroughAFailover() throws Exception {
        start("released", released);
        calls.assertWork();
        failOver(members.get(0));
    }

    @Test
    void currentMembersServeBothThroughFailoversAtLevels3And4() throws Exception {
        start("current", current);
        calls.assertWork();
        failOver(members.get(0));

        members.get(0).start(current, members, Clients.MEMBER_OPTIONS);
        members.get(0).awaitReady();
        assertNoCallIsLostOrRepeated(() -> raiseLevel(4));
        calls.assertWork();
        failOver(members.get(1));
    }

    /** The first member holds the cluster at level 3 until it restarts. */
    private void start(String name, List<Path> version) throws IOException {
        Path work = Path.of("target", "client-versions", name).toAbsolutePath();
        FileSystemUtils.deleteRecursively(work);
        Files.createDirectories(work);
        LocalCluster.MEMBERS.forEach(id -> members.add(new MemberProcess(id, work)));
        String[] limited = Stream.concat(Stream.of(Clients.MEMBER_OPTIONS), Stream.of("--raftify.format.max-level=3"))
                .toArray(String[]::new);
        for (int i = 0; i < members.size(); i++) {
            members.get(i).start(version, members, i == 0 ? limited : Clients.MEMBER_OPTIONS);
        }
        members.forEach(MemberProcess::awaitReady);
        raiseLevel(3);
        clients.add(new MemberProcess("released-client", work));
        clients.add(new MemberProcess("current-client", work));
        calls.start(released, current, "--raftify.client.timeout=30s");
    }

    private void raiseLevel(int level) {
        MemberProcess member = members.get(0);
        await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            String answer = member.http().send("POST", "/actuator/raft/upgrade").body();
            assertThat(member.call("GET", "/actuator/raft").at("/format/level").asInt())
                    .as(answer)
                    .isEqualTo(level);
        });
    }

    private void failOver(MemberProcess leader) throws Exception {
        leader.lead();
        assertNoCallIsLostOrRepeated(() -> leader.stop(false));
    }

    private void assertNoCallIsLostOrRepeated(Runnable event) throws Exception {
        MemberProcess survivor = members.get(2);
        int earlier = survivor.call("GET", "/ledger").path("count").asInt();
        try (UnkeyedCalls load = new UnkeyedCalls(clients)) {
            load.awaitProgress();
            event.run();
            load.awaitProgress();
            load.assertAppliedOnce(survivor, earlier);
        }
        for (MemberProcess client : clients) {
            assertThat(client.call("GET", "/ledger")).isEqualTo(survivor.call("GET", "/ledger"));
        }
    }
}
