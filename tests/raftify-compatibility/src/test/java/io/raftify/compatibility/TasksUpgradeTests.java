package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.compatibility.OrderDesk.View;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Takes the timers and effects of the last release through a mixed cluster and a rollback. Timers fire throughout, and effects fail until
 * the last step.
 */
@Tag("slow")
class TasksUpgradeTests {

    /** A view has hundreds of rows, so frequent requests would take the CPU time that the effects need. */
    private static final Duration VIEW_INTERVAL = Duration.ofMillis(500);

    private final List<MemberProcess> members = new ArrayList<>();

    /** Each row as it was first seen. */
    private final Map<String, OrderDesk.Row> timers = new HashMap<>();

    private final Map<String, OrderDesk.Row> effects = new HashMap<>();

    /** The key and id of every attempt on any member. */
    private final Set<String> attempts = new HashSet<>();

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void timersAndEffectsArriveWholeAfterTheUpgrade(int level) throws Exception {
        try (MixedCluster cluster = new MixedCluster("tasks-upgrade/level-" + level, OrderDesk.OPTIONS)) {
            members.addAll(cluster.members());
            MemberProcess n1 = members.get(0);
            MemberProcess n2 = members.get(1);
            cluster.foundOnTheRelease(level, Courier.UNAVAILABLE);
            place(n1, "released", 200, 10);
            assertWhole(n1, level);

            // A killed member of the release replays its log with this version.
            n2.stop(false);
            cluster.start(n2, cluster.current(), Courier.UNAVAILABLE);
            n2.awaitReady();
            place(n2, "mixed", 5, 86_400);
            assertWhole(n2, 4);

            // The release opens a snapshot of this version.
            cluster.restart(n2, cluster.released(), Courier.UNAVAILABLE);
            assertWhole(n2, 4);

            members.forEach(member -> member.stop(true));
            cluster.startAll(cluster.current());
            assertEffectsAndTimersRun();
        }
    }

    private void place(MemberProcess member, String prefix, int count, int stepSeconds) {
        member.call("POST", "/orders/" + prefix + "/" + count + "/" + stepSeconds);
        View view = view(member);
        view.timers().forEach(timers::putIfAbsent);
        view.effects().forEach(effects::putIfAbsent);
        assertThat(effects.keySet().stream().filter(key -> key.startsWith(prefix)))
                .hasSize(count);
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

    private void assertNoDivergence() {
        for (MemberProcess member : members) {
            assertThat(log(member).lines())
                    .filteredOn(line -> line.matches(
                            "(?i).*(diverged|Divergence from|Changed code|would change acknowledged data).*"))
                    .as("see %s", member.log())
                    .isEmpty();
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
