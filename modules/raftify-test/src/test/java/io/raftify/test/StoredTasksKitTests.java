package io.raftify.test;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.TestComponent;

/** The assertions on a bean apply its log at format level 3, as a new cluster does. */
@NullMarked
@Tag("extended")
class StoredTasksKitTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void pendingRowsSurviveTheSnapshotOfTheDeterminismCheck() {
        assertThatBean(Reminders.class).with(Sender.class).isDeterministicUnder(StoredTasksKitTests::useReminders);
    }

    @Test
    void recurringTimerRunsInTheDeterminismCheck() {
        assertThatBean(Ticker.class).isDeterministicUnder(StoredTasksKitTests::awaitTicks);
    }

    @Test
    void recurringTimerThatDependsOnTheLocaleIsFound() {
        assertThatThrownBy(() -> assertThatBean(LocalTicker.class)
                        .withProperties("raftify.determinism.check=warn")
                        .isDeterministicUnder(StoredTasksKitTests::awaitTicks))
                .hasMessageContainingAll("not deterministic", "'ticks'");
    }

    @Test
    void timersAndEffectsReplay(@TempDir Path data) {
        assertThatBean(Reminders.class)
                .with(Sender.class)
                .recordTo(data, StoredTasksKitTests::useReminders)
                .replays(data, reminders -> assertThat(reminders.log).containsEntry("late", 2));
    }

    @Test
    void recurringTimerReplays(@TempDir Path data) {
        assertThatBean(Ticker.class)
                .recordTo(data, StoredTasksKitTests::awaitTicks)
                .replays(data, ticker -> assertThat(ticker.ticks).hasSizeGreaterThan(2));
    }

    private static void useReminders(Reminders reminders) {
        for (int i = 0; i < 20; i++) {
            reminders.remind("key-" + i, Duration.ofDays(1), null);
        }
        reminders.remind("late", Duration.ZERO, null);
        await().atMost(TIMEOUT).until(() -> reminders.count("late") == 2);
        await().atMost(TIMEOUT).until(() -> reminders.count("sent") == 2);
        for (int i = 0; i < 10; i++) {
            assertThat(reminders.forget("key-" + i, null)).isTrue();
        }
    }

    private static void awaitTicks(Ticker ticker) {
        await().atMost(TIMEOUT).until(() -> ticker.count() > 2);
    }

    @TestComponent("reminders")
    static class Reminders {
        @ReplicatedState
        final StoredMap<String, Integer> log = StoredMap.create();

        @ReplicatedCommand("reminders.remind")
        public void remind(String key, Duration delay, @Nullable CommandContext context) {
            requireNonNull(context).schedule("reminders.due", key, delay);
        }

        @ReplicatedCommand("reminders.forget")
        public boolean forget(String key, @Nullable CommandContext context) {
            return requireNonNull(context).cancel("reminders.due", key);
        }

        /** A timer's negative delay is accepted only from format level 3 on. */
        @ReplicatedTimer("reminders.due")
        void due(String key, CommandContext context) {
            if (log.merge(key, 1, Integer::sum) == 1) {
                context.schedule("reminders.due", key, Duration.ofSeconds(-1));
            }
            context.schedule("reminders.send", key + log.get(key), Duration.ZERO);
        }

        @ReplicatedCommand("reminders.sent")
        public void sent() {
            log.merge("sent", 1, Integer::sum);
        }

        @ReplicatedQuery
        public int count(String key) {
            return log.getOrDefault(key, 0);
        }
    }

    @TestComponent
    static class Sender {
        private final Reminders reminders;

        Sender(Reminders reminders) {
            this.reminders = reminders;
        }

        @LeaderEffect("reminders.send")
        void send(String key, Attempt attempt) {
            reminders.sent();
        }
    }

    @TestComponent("ticker")
    static class Ticker {
        @ReplicatedState
        final List<String> ticks = new ArrayList<>();

        @ReplicatedTimer(value = "ticker.tick", fixedRate = "100ms")
        void tick(String key, CommandContext context) {
            ticks.add(label());
        }

        String label() {
            return "tick";
        }

        @ReplicatedQuery
        public int count() {
            return ticks.size();
        }
    }

    @TestComponent("ticker")
    static class LocalTicker extends Ticker {
        @Override
        String label() {
            return "tick".toUpperCase(Locale.getDefault());
        }
    }
}
