package io.raftify.docs.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.docs.recipes.Jobs.Job;
import io.raftify.docs.recipes.Jobs.Status;
import io.raftify.docs.recipes.Scoreboard.Score;
import io.raftify.member.FreePorts;
import io.raftify.testing.LocalMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClientException;

/** Runs the recipes of recipes.md in three processes, and kills the leader. The logs are in {@code target/drills/recipes}. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecipesTests {

    private static final int CAPACITY = 100;
    private static final int CONCURRENCY = 4;

    private final List<RecipesProcess> members = new CopyOnWriteArrayList<>();

    /** A build that is cancelled must not leave servers behind. */
    private final Thread onExit = new Thread(() -> members.forEach(RecipesProcess::kill));

    private Printer printer;

    @BeforeAll
    void configure(@TempDir Path directory) throws IOException {
        Path logs = Path.of("target/drills/recipes");
        FileSystemUtils.deleteRecursively(logs);
        Files.createDirectories(logs);
        Path printed = Files.createDirectory(directory.resolve("printed"));
        printer = new Printer(printed);
        List<String> ids = LocalMembers.ids(3);
        List<String> settings = new ArrayList<>(List.of("--printer.directory=" + printed));
        ids.forEach(id -> settings.add("--raftify.cluster.peers." + id + "=127.0.0.1:" + FreePorts.one()));
        ids.forEach(
                id -> members.add(new RecipesProcess(id, directory.resolve(id), logs.resolve(id + ".log"), settings)));
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    @BeforeEach
    void startAll() {
        members.forEach(RecipesProcess::start);
        members.forEach(member -> patiently().until(() -> leads(member), answered -> true));
    }

    @AfterAll
    void killAll() {
        Runtime.getRuntime().removeShutdownHook(onExit);
        members.forEach(RecipesProcess::kill);
    }

    @Test
    void browsersOfEveryMemberFollowTheScoreThroughAKillOfTheLeader() throws Exception {
        Map<RecipesProcess, Browser> browsers = new HashMap<>();
        for (RecipesProcess member : members) {
            browsers.put(member, new Browser(member));
        }
        awaitEverywhere(browsers, new Score(0, 0));
        members.forEach(member -> member.post("/points/10"));
        awaitEverywhere(browsers, new Score(3, 30));

        RecipesProcess killed = leader(members);
        killed.kill();
        List<RecipesProcess> survivors = othersThan(killed);
        RecipesProcess successor = leader(survivors);
        successor.post("/points/5");

        patiently().until(browsers.get(killed)::isDisconnected);
        browsers.put(killed, new Browser(successor));
        awaitEverywhere(browsers, new Score(4, 35));

        startAll();
        browsers.put(killed, new Browser(killed));
        awaitEverywhere(browsers, new Score(4, 35));
        successor.post("/points/1");
        awaitEverywhere(browsers, new Score(5, 36));
    }

    private static void awaitEverywhere(Map<RecipesProcess, Browser> browsers, Score score) {
        patiently()
                .untilAsserted(() -> assertThat(browsers.values()).allSatisfy(browser -> {
                    assertThat(browser.overStomp()).isEqualTo(score);
                    assertThat(browser.overSse()).isEqualTo(score);
                }));
    }

    @Test
    void queueRetriesRefusesWhenFullAndFinishesEveryJobAfterAKillOfTheLeader() throws IOException {
        RecipesProcess first = members.get(0);
        assertThat(first.post("/jobs/" + Printer.FAILS_TWICE)).isTrue();
        assertThat(first.post("/jobs/" + Printer.FAILS_ALWAYS)).isTrue();
        awaitStatus(first, Printer.FAILS_TWICE, Status.DONE);
        awaitStatus(first, Printer.FAILS_ALWAYS, Status.FAILED);
        assertThat(printer.attempts(Printer.FAILS_TWICE)).hasSize(3);
        assertThat(printer.attempts(Printer.FAILS_ALWAYS)).hasSize(3);

        List<String> held =
                IntStream.range(0, CAPACITY).mapToObj(n -> Printer.HELD + n).toList();
        held.forEach(id -> assertThat(first.post("/jobs/" + id)).isTrue());
        assertThat(first.post("/jobs/" + held.get(0))).as("a repeated request").isTrue();
        assertThat(first.post("/jobs/late")).isFalse();
        List<String> running = patiently().until(() -> begun(held), ids -> ids.size() >= CONCURRENCY);

        RecipesProcess killed = leader(members);
        killed.kill();
        printer.release();

        RecipesProcess successor = leader(othersThan(killed));
        held.forEach(id -> awaitStatus(successor, id, Status.DONE));
        for (String id : running) {
            List<String> keys = printer.attempts(id);
            assertThat(keys).hasSizeGreaterThan(1).containsOnly(keys.get(0));
        }
        assertThat(successor.post("/jobs/late")).isTrue();
        awaitStatus(successor, "late", Status.DONE);
    }

    private List<String> begun(List<String> ids) throws IOException {
        List<String> begun = new ArrayList<>();
        for (String id : ids) {
            if (!printer.attempts(id).isEmpty()) {
                begun.add(id);
            }
        }
        return begun;
    }

    private static void awaitStatus(RecipesProcess member, String id, Status status) {
        patiently().until(() -> member.get("/jobs/" + id, Job.class).status(), status::equals);
    }

    private List<RecipesProcess> othersThan(RecipesProcess member) {
        return members.stream().filter(other -> !other.equals(member)).toList();
    }

    private static RecipesProcess leader(List<RecipesProcess> running) {
        return patiently()
                .until(() -> running.stream().filter(RecipesTests::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(RecipesProcess member) {
        return member.get("/leads", Boolean.class);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(4))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(RestClientException.class);
    }
}
