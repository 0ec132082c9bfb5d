package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.compatibility.OrderDesk.View;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Takes the timers and effects of preview 3 through a mixed cluster, a rollback and the format upgrade. Timers fire
 * throughout, and effects fail until the last step.
 */
@Tag("slow")
class TasksUpgradeTests {

    private static final String UPGRADE = "/actuator/raft/upgrade";

    /** A view has hundreds of rows, so frequent requests would take the CPU time that the effects need. */
    private static final Duration VIEW_INTERVAL = Duration.ofMillis(500);

    private final List<MemberProcess> members = new ArrayList<>();
    private final List<Path> current = Jvm.classPath();

    /** Each row as it was first seen. */
    private final Map<String, OrderDesk.Row> timers = new HashMap<>();

    private final Map<String, OrderDesk.Row> effects = new HashMap<>();

    /** The key and id of every attempt on any member. */
    private final Set<String> attempts = new HashSet<>();

    @AfterEach
    void stopMembers() throws InterruptedException {
        for (MemberProcess member : members) {
            member.stop(false);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 1})
    void timersAndEffectsArriveWholeAfterTheUpgrade(int level) throws Exception {
        List<Path> released = ReleaseBuild.of(Release.PREVIEW_3).applicationClassPath();
        Path work = Path.of("target", "tasks-upgrade", "level-" + level).toAbsolutePath();
        FileSystemUtils.deleteRecursively(work);
        Files.createDirectories(work);
        LocalCluster.MEMBERS.forEach(id -> members.add(new MemberProcess(id, work)));
        MemberProcess n1 = members.get(0);
        MemberProcess n2 = members.get(1);
        MemberProcess n3 = members.get(2);
        String[] before = {Courier.UNAVAILABLE, "--raftify.format.max-level=" + level};

        // A founder of this version takes the level that the others offer.
        start(n1, released, before);
        start(n2, released, before);
        start(n3, current, Courier.UNAVAILABLE);
        members.forEach(MemberProcess::awaitReady);
        n3.lead();
        place(n3, "founded", 5, 86_400);
        n1.lead();
        place(n1, "released", 200, 10);
        assertWhole(n1, level);
        assertThat(status(n3).at("/format/upgradePending").asBoolean()).isTrue();
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(n3.http().send("POST", UPGRADE).body())
                        .contains("n1 supports only level " + level, "n2 supports only level " + level));

        // A killed member of the release replays its log with this version.
        n2.stop(false);
        start(n2, current, before);
        n2.awaitReady();
        place(n2, "mixed", 5, 86_400);
        assertWhole(n2, level);

        // The release opens a snapshot of this version.
        restart(n2, released, before);
        assertWhole(n2, level);

        for (MemberProcess member : members) {
            member.stop(true);
        }
        startAll(Courier.UNAVAILABLE);
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> n1.http().send("POST", UPGRADE).statusCode() == 200);
        place(n1, "upgraded", 5, 86_400);
        assertWhole(n1, 4);

        // A rollback is now a mistake. The release meets the level first in its log, then in a snapshot.
        n3.stop(false);
        assertRejects(n3, released);
        start(n3, current, Courier.UNAVAILABLE);
        n3.awaitReady();
        assertWhole(n3, 4);
        for (MemberProcess member : members) {
            member.stop(true);
        }
        assertRejects(n3, released);

        startAll();
        assertEffectsAndTimersRun();
    }

    private void start(MemberProcess member, List<Path> version, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(OrderDesk.OPTIONS);
        arguments.addAll(List.of(options));
        member.start(version, members, arguments.toArray(String[]::new));
    }

    private void startAll(String... options) throws IOException {
        for (MemberProcess member : members) {
            start(member, current, options);
        }
        members.forEach(MemberProcess::awaitReady);
    }

    private void restart(MemberProcess member, List<Path> version, String... options) throws Exception {
        member.stop(true);
        start(member, version, options);
        member.awaitReady();
    }

    private void place(MemberProcess member, String prefix, int count, int stepSeconds) {
        member.call("POST", "/orders/" + prefix + "/" + count + "/" + stepSeconds);
        View view = view(member);
        view.timers().forEach(timers::putIfAbsent);
        view.effects().forEach(effects::putIfAbsent);
        assertThat(effects.keySet().stream().filter(key -> key.startsWith(prefix)))
                .hasSize(count);
    }

    private void assertRejects(MemberProcess member, List<Path> released) throws Exception {
        int earlier = log(member).length();
        start(member, released, Courier.UNAVAILABLE);
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(log(member).substring(earlier))
                        .contains("needs format level 4, but this member supports only level 2"));
        member.stop(true);
    }

    /** Makes a member the leader, so that it attempts every effect, and compares all members with what was scheduled. */
    private void assertWhole(MemberProcess leader, int level) {
        await().atMost(LocalCluster.TIMEOUT).pollInterval(VIEW_INTERVAL).untilAsserted(() -> {
            leader.lead();
            assertThat(view(leader).failed()).hasSameSizeAs(effects.keySet());
        });
        for (MemberProcess member : members) {
            View view = assertTimersAreWhole(member);
            assertThat(view.effects()).isEqualTo(effects);
            attempts.addAll(view.failed());
            assertThat(status(member).at("/format/level").asInt()).isEqualTo(level);
        }
        assertThat(attempts).as("one id for each effect").hasSameSizeAs(effects.keySet());
        assertNoDivergence();
    }

    /** Each timer is either pending as it was scheduled, or has fired once, and not early. */
    private View assertTimersAreWhole(MemberProcess member) {
        View view = await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> view(member),
                        seen -> seen.orders().entrySet().stream()
                                .allMatch(order -> order.getValue().expired() > 0
                                        || seen.timers().containsKey(order.getKey())));
        assertThat(view.orders()).containsOnlyKeys(effects.keySet());
        view.orders().forEach((key, order) -> {
            assertThat(order.placed()).as(key).isOne();
            if (view.timers().containsKey(key)) {
                assertThat(order.expired()).as(key).isZero();
                assertThat(view.timers().get(key)).as(key).isEqualTo(timers.get(key));
            } else {
                assertThat(order.expired()).as(key).isOne();
                if (timers.containsKey(key)) {
                    assertThat(requireNonNull(timers.get(key)).due())
                            .as(key)
                            .isLessThanOrEqualTo(System.currentTimeMillis());
                }
            }
        });
        return view;
    }

    private void assertEffectsAndTimersRun() {
        int pending = view(members.get(0)).timers().size();
        for (MemberProcess member : members) {
            await().atMost(LocalCluster.TIMEOUT)
                    .pollInterval(VIEW_INTERVAL)
                    .until(
                            () -> view(member),
                            view -> view.effects().isEmpty() && view.timers().size() < pending);
            assertThat(assertTimersAreWhole(member).orders().entrySet())
                    .map(order -> order.getKey() + " "
                            + String.join(",", order.getValue().deliveryIds()))
                    .containsExactlyInAnyOrderElementsOf(attempts);
        }
        assertNoDivergence();
    }

    /** Members of different releases do not compare the digests of their timers, and log that. This test compares the rows. */
    private void assertNoDivergence() {
        for (MemberProcess member : members) {
            assertThat(log(member).lines())
                    .filteredOn(line -> line.matches(
                            "(?i).*(diverged|Divergence from|Changed code|would change acknowledged data).*"))
                    .as("see %s", member.log())
                    .allMatch(line -> line.contains("in [raftifyTimers] may go unnoticed"));
        }
    }

    private static View view(MemberProcess member) {
        return JsonMapper.shared().treeToValue(member.call("GET", "/orders"), View.class);
    }

    private static JsonNode status(MemberProcess member) {
        return member.call("GET", "/actuator/raft");
    }

    private static String log(MemberProcess member) {
        try {
            return Files.readString(member.log(), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }
}
