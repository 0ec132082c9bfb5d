package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/**
 * An entry is applied as the release that wrote it applied it. Each release runs {@value #SOURCE} and is killed. This version then
 * replays its log, in the test kit and as a member. Add an observation there for each change that a command can notice.
 */
@Tag("slow")
class ReleasedEntriesTests {

    private static final String SOURCE = "src/test/replay/Hotel.java";
    private static final Path WORK = Path.of("target", "released-entries").toAbsolutePath();
    private static final String VALIDATION = "(hibernate-validator|jakarta.validation-api|classmate|jboss-logging)-.*";

    private static final List<String> ON_PREVIEW_5 = List.of(
            "own message: adults: none, rooms: none",
            "generated message: count.adults: none, count.rooms: none",
            "retry: 2",
            "transaction: true",
            "limit: 80",
            "eviction: true",
            "transient argument: 30",
            "transient result: 5");

    private static final List<String> ON_PREVIEW_6 = List.of(
            "own message: E42",
            "generated message: count.adults: none, count.rooms: none",
            "retry: taken",
            "transaction: false",
            "limit: 80",
            "eviction: true",
            "transient argument: 0",
            "transient result: 0");

    /** The application's classes, and the libraries that this module lacks. */
    private static final List<Path> application = new ArrayList<>();

    private final int port = FreePorts.one();
    private final List<MemberProcess> members = new ArrayList<>();

    /** The application needs preview 5 or a later release. */
    static Stream<Release> releases() {
        return Release.tested().filter(Release::hasStandbys);
    }

    @BeforeAll
    static void compileAgainstTheOldestTestedRelease() throws Exception {
        FileSystemUtils.deleteRecursively(WORK);
        Path classes = Files.createDirectories(WORK.resolve("hotel"));
        ReleaseBuild build = ReleaseBuild.of(releases().findFirst().orElse(Release.PREVIEW_5));
        application.add(classes);
        build.testDependencies("raftify-spring").stream()
                .filter(jar -> jar.getFileName().toString().matches(VALIDATION))
                .forEach(application::add);
        String classPath = Jvm.join(withApplication(build.recorderClassPath()));

        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-parameters",
                                "-cp",
                                classPath,
                                "-d",
                                classes.toString(),
                                SOURCE))
                .isZero();
    }

    @AfterEach
    void stopMembers() {
        members.forEach(member -> member.stop(false));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void entriesOfAReleaseKeepTheirEffect(Release release) throws Exception {
        assertReplayed(release, release.equals(Release.PREVIEW_5) ? ON_PREVIEW_5 : ON_PREVIEW_6);
    }

    @Test
    void upgradedLeaderComputesWhatItsFollowersOfPreview5Compute() throws Exception {
        List<Path> preview5 = ReleaseBuild.of(Release.PREVIEW_5).recorderClassPath();
        startCluster("mixed", List.of(preview5, preview5, preview5));
        MemberProcess upgraded = members.get(0);
        JsonNode onPreview5 = upgraded.call("POST", "/hotel/before");

        upgraded.stop(true);
        start(upgraded, Jvm.classPath());
        upgraded.awaitReady();
        upgraded.lead();

        assertThat(upgraded.call("POST", "/hotel/during")).isEqualTo(onPreview5);
        for (MemberProcess member : members) {
            assertThat(member.call("GET", "/hotel")).isEqualTo(onPreview5);
        }
    }

    @Test
    void preview5AnswersNoQueryFromAnotherState() throws Exception {
        JsonNode answered = rollBackLastMemberDuring("other-state", "/hotel/missed");
        MemberProcess rolledBack = members.get(2);

        await("the member stops serving; see " + rolledBack.log())
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> Files.readString(rolledBack.log()).contains("stops serving"));
        rolledBack.call("POST", "/actuator/raft/repair");

        assertThat(rolledBack.call("GET", "/first-answer")).isEqualTo(answered);
    }

    @Test
    void preview5ServesInAnIdleClusterIfItHasTheSameState() throws Exception {
        JsonNode answered = rollBackLastMemberDuring("same-state", "/guests/ann");

        assertThat(members.get(2).call("GET", "/hotel")).isEqualTo(answered);
    }

    @Test
    void leaderTakesNoCommandsBetweenPreviews5And6() throws Exception {
        startCluster(
                "three-releases",
                List.of(
                        Jvm.classPath(),
                        ReleaseBuild.of(Release.PREVIEW_5).recorderClassPath(),
                        ReleaseBuild.of(Release.PREVIEW_6).recorderClassPath()));
        MemberProcess leader = members.get(0);
        leader.lead();

        assertThat(leader.http().send("POST", "/hotel/refused").body()).contains("previews 5 and 6");
        assertThat(leader.call("GET", "/actuator/raft")
                        .at("/warnings/leaderUnverified")
                        .asString())
                .contains("previews 5 and 6");

        members.get(2).stop(true);
        start(members.get(2), Jvm.classPath());
        JsonNode answered = leader.call("POST", "/hotel/taken");
        for (MemberProcess member : members) {
            assertThat(member.call("GET", "/hotel")).isEqualTo(answered);
        }
    }

    /** Returns the answer to a command that runs while the last member is down, so that its replay record lacks the command. */
    private JsonNode rollBackLastMemberDuring(String name, String command) throws Exception {
        startCluster(name, Collections.nCopies(3, Jvm.classPath()));
        members.get(0).call("POST", "/guests/first");
        members.get(2).stop(true);
        JsonNode answered = members.get(0).call("POST", command);
        start(members.get(2), ReleaseBuild.of(Release.PREVIEW_5).recorderClassPath());
        return answered;
    }

    private void startCluster(String name, List<List<Path>> releases) throws IOException {
        Path work = Files.createDirectories(WORK.resolve(name));
        LocalCluster.MEMBERS.forEach(id -> members.add(new MemberProcess(id, work)));
        for (int i = 0; i < members.size(); i++) {
            start(members.get(i), releases.get(i));
        }
        members.forEach(MemberProcess::awaitReady);
    }

    private void start(MemberProcess member, List<Path> raftify) {
        member.start(
                withApplication(raftify),
                members,
                "--spring.main.sources=com.example.replay.Hotel,com.example.replay.Hotel$Reception",
                "--spring.web.error.include-message=always");
    }

    private void assertReplayed(Release release, List<String> answer) throws Exception {
        Path before = WORK.resolve(release.revision()).resolve("before");
        Path after = before.resolveSibling("after");
        String data = before.resolveSibling("data").toString();
        List<String> state = answer.stream()
                .filter(line -> !line.startsWith("transient result"))
                .toList();

        run(ReleaseBuild.of(release).recorderClassPath(), before, data, "old-call");
        run(Jvm.classPath(), after, data, "old-call", "new-call");

        assertThat(Files.readAllLines(before.resolve("old-call")))
                .as("the release's answer")
                .isEqualTo(answer);
        assertThat(Files.readAllLines(after.resolve("state")))
                .as("the member's state")
                .isEqualTo(state);
        assertThat(Files.readAllLines(after.resolve("test-kit")))
                .as("the test kit's state")
                .hasSameElementsAs(state);
        assertThat(Files.readAllLines(after.resolve("old-call")))
                .as("the answer to a retry")
                .isEqualTo(answer);
        assertThat(Files.readAllLines(after.resolve("new-call")))
                .as("the answer to a new call")
                .isEqualTo(ON_PREVIEW_6);
    }

    private void run(List<Path> raftify, Path directory, String... arguments) throws IOException, InterruptedException {
        Path log = Files.createDirectories(directory).resolve("member.log");
        List<String> options = List.of(
                "-Xmx384m",
                "-Draftify.node-id=n1",
                "-Draftify.cluster.peers.n1=127.0.0.1:" + port,
                "-Draftify.proposal.timeout=60s",
                "-Draftify.read.timeout=60s");
        ProcessBuilder member =
                Jvm.command(withApplication(raftify), options, "com.example.replay.Hotel", List.of(arguments));

        assertThat(Jvm.succeeds(member.directory(directory.toFile()), log))
                .as("The member served; see %s", log)
                .isTrue();
    }

    private static List<Path> withApplication(List<Path> raftify) {
        List<Path> classPath = new ArrayList<>(application);
        classPath.addAll(raftify);
        return classPath;
    }
}
