package io.raftify.replication.timers;

import io.raftify.replication.wire.Schedule;
import io.raftify.replication.wire.Series;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/** Computes the times of a {@link Schedule}, in milliseconds. Only the leader does so, with its own time zone data. */
final class Recurrence {

    /** The time of a run that never comes. */
    static final long NEVER = Long.MAX_VALUE;

    private Recurrence() {}

    /** The series that follows a schedule from now on. The times up to now remain those of the previous schedule. */
    static Series start(Schedule schedule, @Nullable Series previous, long now) {
        if (previous == null || previous.getNext() > now) {
            return following(schedule, previous == null ? 0 : previous.getLast(), now);
        }
        return previous.toBuilder()
                .setSchedule(schedule)
                .setFormer(previous.hasFormer() ? previous.getFormer() : previous.getSchedule())
                .setChangedAt(now)
                .build();
    }

    private static Series following(Schedule schedule, long last, long from) {
        long next;
        if (schedule.getRateMillis() > 0) {
            next = last == 0 ? from : Math.max(from, after(schedule, last));
        } else {
            next = after(schedule, Math.max(from, last));
        }
        return Series.newBuilder()
                .setSchedule(schedule)
                .setLast(last)
                .setNext(next)
                .build();
    }

    /** The series after one more run, which must be due. */
    static Series advance(Series series, long now) {
        Schedule times = series.hasFormer() ? series.getFormer() : series.getSchedule();
        long until = series.hasFormer() ? series.getChangedAt() : now;
        long run = series.getSchedule().getCatchUp() ? series.getNext() : latest(times, series.getNext(), until);
        long next = after(times, run);
        return series.hasFormer() && next > until
                ? following(series.getSchedule(), run, until)
                : series.toBuilder().setLast(run).setNext(next).build();
    }

    /** The time that follows a run. */
    static long after(Schedule schedule, long time) {
        if (schedule.getRateMillis() > 0) {
            return time + schedule.getRateMillis();
        }
        Instant next = new CronTimes(schedule.getCron(), schedule.getZone()).after(Instant.ofEpochMilli(time));
        return next == null ? NEVER : next.toEpochMilli();
    }

    /** The latest time up to now, by bisection, because a long outage can have missed millions. */
    private static long latest(Schedule schedule, long first, long now) {
        if (schedule.getRateMillis() > 0) {
            return now - (now - first) % schedule.getRateMillis();
        }
        long latest = first;
        long noneAfter = now;
        while (after(schedule, latest) <= now) {
            long middle = latest + (noneAfter - latest) / 2;
            long found = after(schedule, middle);
            if (found <= now) {
                latest = found;
            } else {
                noneAfter = middle;
            }
        }
        return latest;
    }

    static String describe(Schedule schedule) {
        String times = schedule.getRateMillis() > 0
                ? "every "
                        + DurationFormatterUtils.print(
                                Duration.ofMillis(schedule.getRateMillis()), DurationFormat.Style.COMPOSITE)
                : schedule.getCron() + " in " + schedule.getZone();
        return schedule.getCatchUp() ? times + ", with catch-up" : times;
    }
}
