package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.raftify.actuate.Readiness;
import io.raftify.replication.Resync;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys edits that no comparison of results shows. */
@NullMarked
@Tag("slow")
class UnusualEditTests {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private Members members;
    private String leader;
    private String first;
    private String second;

    @AfterEach
    void close() {
        members.close();
    }

    @Test
    void decidingBuildSaysWhetherACommandIsAtomic() {
        start();
        deploy(first, "shop=Atomic");
        deploy(second, "shop=Atomic");

        assertThatIllegalArgumentException().isThrownBy(() -> shop(leader).raise(100));

        members.ids().forEach(id -> assertThat(shop(id).price()).isEqualTo(1));
    }

    @Test
    void eventThatOnlyTheOtherBuildPublishesReachesNoListener() {
        start();
        deploy(first, "shop=Modest");
        List<Object> events = members.bean(first, Shops.Events.class).received;
        await().atMost(DEADLINE).until(() -> {
            shop(leader).set(2, null);
            return events.contains(new Shops.PriceSet(2));
        });
        events.clear();

        shop(leader).set(80, null);

        await().atMost(DEADLINE).until(() -> events.stream().anyMatch(event -> !event.equals(new Shops.PriceSet(2))));
        assertThat(events).doesNotContain(new Shops.PriceSet(Shops.LIMIT)).hasAtLeastOneElementOfType(Resync.class);
    }

    @Test
    void canaryThatDiscardedAFieldGetsItBackWithTheRollback() {
        start("shop=Noted");
        members.bean(leader, Shops.Noted.class).note("kept");
        assertThat(members.bean(first, Shops.Noted.class).noted()).isEqualTo("kept");
        deploy(first, "shop=Shop", "raftify.state.discard=shop.note");
        shop(leader).raise(1);
        assertThat(shop(first).price()).isEqualTo(2);

        deploy(first, "shop=Noted");

        assertThat(members.bean(first, Shops.Noted.class).noted()).isEqualTo("kept");
    }

    @Test
    void beanBehindAProviderIsPartOfTheBuildAndAStandbyClearsItsCaches() {
        start();
        deploy(first, "fee=OneCent");
        Shops.Labels labels = members.bean(first, Shops.Labels.class);

        for (int price : List.of(10, 20, 30)) {
            shop(leader).set(price, null);
            assertThat(shop(first).price()).isEqualTo(price);
            assertThat(labels.label(shop(first)::price)).isEqualTo(price);
        }
    }

    @Test
    void thirdBuildReplacesACanaryWhoseSnapshotItCannotRead() {
        start();
        deploy(first, "shop=Counting");
        shop(leader).raise(1);
        assertThat(shop(first).price()).isEqualTo(2);

        deploy(first, "shop=Modest");

        assertThat(shop(first).price()).isEqualTo(2);
    }

    @Test
    void rollbackDropsABeanAndATimerThatHoldNothing() {
        start("reminders=true");
        Shops.Reminders reminders = members.bean(leader, Shops.Reminders.class);
        reminders.add(Duration.ZERO, null);
        await().atMost(DEADLINE)
                .until(() -> members.bean(first, Shops.Reminders.class).open() == 0);

        for (String id : List.of(first, second, leader)) {
            deploy(id);
            shop(id).raise(1);
        }

        members.ids().forEach(id -> assertThat(shop(id).price()).isEqualTo(4));
    }

    @Test
    void pendingTimerStopsTheRollback() {
        start("reminders=true");
        members.bean(first, Shops.Reminders.class).add(Duration.ofDays(1), null);
        assertThat(shop(first).price()).isEqualTo(1);
        members.stop(first);

        members.with(first, List.of("raftify.state.discard=reminders.open"));
        members.start(first);

        await().atMost(DEADLINE)
                .during(Duration.ofSeconds(2))
                .until(() -> members.status(first).parked() != null);
    }

    private void start(String... version) {
        members = new Members(3, directory, Shops.Application.class);
        List.of("n1", "n2", "n3").forEach(id -> members.with(id, List.of(version)));
        leader = members.start().leader();
        first = members.others(leader).get(0);
        second = members.others(leader).get(1);
        shop(leader).set(1, null);
    }

    private void deploy(String id, String... version) {
        members.stop(id);
        members.with(id, List.of(version));
        members.start(id);
        await().atMost(DEADLINE)
                .untilAsserted(
                        () -> assertThat(Readiness.of(members.status(id))).matches(Readiness::ready));
    }

    private Shops.Shop shop(String id) {
        return members.bean(id, Shops.Shop.class);
    }
}
