package io.raftify.replication.timers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.wire.Schedule;
import io.raftify.replication.wire.Series;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RecurrenceTests {

    private static Schedule cron(String expression, String zone) {
        return Schedule.newBuilder().setCron(expression).setZone(zone).build();
    }

    private static long at(String instant) {
        return Instant.parse(instant).toEpochMilli();
    }

    @Test
    void missedRunsEndAtTheSameTimeAsCatchingUp() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("RecurrenceTests: -Draftify.test.seed=" + seed);
        Random random = new Random(seed);
        List<Schedule> schedules = List.of(
                Schedule.newBuilder().setRateMillis(3_600_001).build(),
                cron("0 30 2 * * *", "Europe/Paris"),
                cron("0 0 * * * *", "Australia/Lord_Howe"),
                cron("0 0/20 0-3 * * SAT,SUN", "America/New_York"),
                cron("0 0 0 L * *", "America/Santiago"));
        for (int round = 0; round < 300; round++) {
            Schedule schedule = schedules.get(round % schedules.size());
            long start = at("2030-01-01T00:00:00Z")
                    + random.nextLong(Duration.ofDays(365).toMillis());
            Series first = Recurrence.start(schedule, null, start);
            long now = first.getNext() + random.nextLong(Duration.ofDays(20).toMillis());

            Series stepwise = first.toBuilder()
                    .setSchedule(schedule.toBuilder().setCatchUp(true))
                    .build();
            while (stepwise.getNext() <= now) {
                stepwise = Recurrence.advance(stepwise, now);
                assertThat(stepwise.getNext()).isGreaterThan(stepwise.getLast());
            }
            assertThat(Recurrence.advance(first, now))
                    .as("%s at %s", schedule, Instant.ofEpochMilli(now))
                    .isEqualTo(stepwise.toBuilder().setSchedule(schedule).build());
        }
    }

    @Test
    void centuryOfMissedSecondsIsOneRun() {
        Series series = Recurrence.start(cron("* * * * * *", "UTC"), null, at("2030-01-01T00:00:00Z"));

        assertThat(Recurrence.advance(series, at("2130-01-01T00:00:00.5Z")).getLast())
                .isEqualTo(at("2130-01-01T00:00:00Z"));
    }

    @Test
    void changedScheduleKeepsAnOverdueRunAndRepeatsNone() {
        Schedule hourly = Schedule.newBuilder().setRateMillis(3_600_000).build();
        Series daily = Series.newBuilder()
                .setSchedule(cron("@daily", "UTC"))
                .setLast(at("2030-01-01T00:00:00Z"))
                .setNext(at("2030-01-02T00:00:00Z"))
                .build();

        assertThat(Recurrence.start(hourly, daily, at("2030-01-01T00:10:00Z")).getNext())
                .isEqualTo(at("2030-01-01T01:00:00Z"));
        assertThat(Recurrence.start(cron("@yearly", "UTC"), daily, at("2030-01-02T00:10:00Z"))
                        .getNext())
                .isEqualTo(daily.getNext());
        assertThat(Recurrence.start(cron("@hourly", "UTC"), daily, at("2029-12-31T23:59:59Z"))
                        .getNext())
                .isEqualTo(at("2030-01-01T01:00:00Z"));
    }

    @Test
    void scheduleThatChangesDuringDowntimeCatchesUpOnThePreviousTimes() {
        Schedule previous =
                cron("*/10 * * * * *", "UTC").toBuilder().setCatchUp(true).build();
        Schedule changed = previous.toBuilder().setCron("5/10 * * * * *").build();
        long minute = at("2030-01-01T00:00:00Z");
        Series missed = Recurrence.start(previous, null, minute + 8_000);

        List<Long> seconds = new ArrayList<>();
        Series series = Recurrence.start(changed, missed, minute + 47_000);
        while (series.getNext() <= minute + 70_000) {
            series = Recurrence.advance(series, minute + 70_000);
            seconds.add((series.getLast() - minute) / 1_000);
        }
        assertThat(seconds).containsExactly(10L, 20L, 30L, 40L, 55L, 65L);

        Series once = Recurrence.advance(
                Recurrence.start(cron("5/10 * * * * *", "UTC"), missed, minute + 47_000), minute + 47_000);
        assertThat(List.of(once.getLast() - minute, once.getNext() - minute)).containsExactly(40_000L, 55_000L);
    }

    @Test
    void dailyRunHappensOnceOnTheDaysOfAClockChange() {
        Schedule schedule = cron("0 30 2 * * *", "Europe/Paris");

        assertThat(Instant.ofEpochMilli(Recurrence.after(schedule, at("2030-03-30T01:30:00Z"))))
                .isEqualTo("2030-03-31T01:00:00Z");
        assertThat(Instant.ofEpochMilli(Recurrence.after(schedule, at("2030-10-26T00:30:00Z"))))
                .isEqualTo("2030-10-27T00:30:00Z");
        assertThat(Instant.ofEpochMilli(Recurrence.after(schedule, at("2030-10-27T00:30:00Z"))))
                .isEqualTo("2030-10-28T01:30:00Z");
    }

    @Test
    void dailyRunHappensOnEveryDateInEveryKindOfZone() {
        for (String zone : List.of(
                "Europe/Paris", "Africa/Cairo", "America/Santiago", "America/Havana", "Australia/Lord_Howe", "UTC")) {
            for (String expression :
                    List.of("@daily", "0 30 0 * * *", "0 30 1 * * *", "0 0 2 * * *", "0 15 2 * * *", "0 30 23 * * *")) {
                long time = LocalDate.of(2029, 12, 31)
                        .atTime(23, 59)
                        .atZone(ZoneId.of(zone))
                        .toInstant()
                        .toEpochMilli();
                for (LocalDate date = LocalDate.of(2030, 1, 1); date.getYear() == 2030; date = date.plusDays(1)) {
                    time = Recurrence.after(cron(expression, zone), time);
                    assertThat(LocalDate.ofInstant(Instant.ofEpochMilli(time), ZoneId.of(zone)))
                            .as("%s in %s", expression, zone)
                            .isEqualTo(date);
                }
            }
        }
    }

    @Test
    void hourlyRunHappensEveryHourOnTheDaysOfAClockChange() {
        Schedule schedule = cron("0 30 * * * *", "Europe/Paris");
        for (String day : List.of("2030-03-30T22:30:00Z", "2030-10-26T22:30:00Z")) {
            for (long time = at(day); time < at(day) + 6 * 3_600_000L; time += 3_600_000) {
                assertThat(Recurrence.after(schedule, time)).isEqualTo(time + 3_600_000);
            }
        }
    }
}
