package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.PendingTimers;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.annotation.DirtiesContext;

@Tag("extended")
@NullMarked
@ReplicatedBeanTest({RecurringTaskTests.Bank.class, RecurringTaskTests.Reports.class})
@DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
class RecurringTaskTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ZoneId PARIS = ZoneId.of("Europe/Paris");

    @Autowired
    Bank bank;

    @Autowired
    Reports reports;

    @Autowired
    TestTime time;

    @Autowired
    PendingTimers timers;

    static class Bank {
        @ReplicatedState
        private final List<Instant> days = new ArrayList<>();

        @ReplicatedState
        private int sweeps;

        @ReplicatedState
        private Instant tick = Instant.EPOCH;

        @ReplicatedTimer(value = "bank.interest", cron = "0 0 2 * * *", zone = "Europe/Paris", catchUp = true)
        void addInterest(String time) {
            credit(Instant.parse(time));
        }

        private void credit(Instant day) {
            days.add(day);
        }

        @ReplicatedTimer(value = "bank.sweep", fixedRate = "1h", atomic = false)
        void sweep() {
            sweeps++;
            throw new IllegalStateException("The sweep has failed.");
        }

        @ReplicatedCommand("bank.start")
        public void start(String key, CommandContext context) {
            tick = context.time().minus(MINUTE);
            context.scheduleAt("bank.tick", key, Instant.MIN);
        }

        @ReplicatedTimer("bank.tick")
        void tick(String key, CommandContext context) {
            tick = tick.plus(MINUTE);
            if (key.equals("at")) {
                context.scheduleAt("bank.tick", key, tick.plus(MINUTE));
            } else {
                context.schedule("bank.tick", key, Duration.between(context.time(), tick.plus(MINUTE)));
            }
        }

        @ReplicatedQuery
        public List<Instant> days() {
            return List.copyOf(days);
        }

        @ReplicatedQuery
        public int sweeps() {
            return sweeps;
        }
    }

    static class Reports {
        final List<String> sent = new CopyOnWriteArrayList<>();
        volatile boolean down;

        @LeaderEffect(value = "reports.send", fixedRate = "${reports.rate:15m}")
        void send(String time) {
            upload(time);
        }

        private void upload(String time) {
            if (down) {
                throw new IllegalStateException("The receiver is down.");
            }
            sent.add(time);
        }
    }

    private void pass(Duration duration) {
        time.advance(duration);
        time.awaitTimers();
    }

    @Test
    void catchUpRunsEveryMissedTimeInOrder() {
        pass(Duration.ofDays(30));

        List<ZonedDateTime> days =
                bank.days().stream().map(day -> day.atZone(PARIS)).toList();
        assertThat(days).hasSizeBetween(29, 31).allMatch(day -> day.getMinute() == 0 && day.getHour() / 2 == 1);
        assertThat(days)
                .map(ZonedDateTime::toLocalDate)
                .isEqualTo(days.get(0)
                        .toLocalDate()
                        .datesUntil(days.get(0).toLocalDate().plusDays(days.size()))
                        .toList());
        assertThat(timers.details("bank.interest").nextRun())
                .isAfter(timers.time().orElseThrow());
        assertThat(timers.details("bank.interest").schedule()).isEqualTo("0 0 2 * * * in Europe/Paris, with catch-up");
    }

    @Test
    void missedRunsBecomeOneAndExceptionsEndNoSeries() {
        time.awaitTimers();
        assertThat(bank.sweeps()).isOne();
        Instant first = Instant.parse(reports.sent.get(0));

        pass(Duration.ofHours(10));
        assertThat(bank.sweeps()).isEqualTo(2);
        assertThat(reports.sent)
                .containsExactly(
                        first.toString(), first.plus(Duration.ofHours(10)).toString());

        reports.down = true;
        pass(Duration.ofHours(1));
        pass(Duration.ofHours(1));
        assertThat(bank.sweeps()).isEqualTo(4);
        assertThat(timers.earliest("reports.send", 10))
                .map(PendingTimers.Row::due)
                .containsExactly(first.plus(Duration.ofHours(12)));

        reports.down = false;
        pass(Duration.ofMinutes(5));
        assertThat(reports.sent)
                .hasSize(3)
                .endsWith(first.plus(Duration.ofHours(12)).toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"at", "negative delay"})
    void timerThatReschedulesItselfSurvivesDowntime(String key) {
        bank.start(key, null);
        pass(Duration.ofSeconds(150));

        assertThat(timers.task("bank.tick").failures()).isZero();
        assertThat(timers.find("bank.tick", key).orElseThrow().row().due())
                .isAfter(timers.time().orElseThrow());
    }
}
