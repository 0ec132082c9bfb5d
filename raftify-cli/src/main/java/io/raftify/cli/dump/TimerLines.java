package io.raftify.cli.dump;

import io.raftify.replication.timers.TimerRow;
import io.raftify.replication.wire.Schedule;
import io.raftify.replication.wire.Series;
import java.time.Duration;
import java.time.Instant;

/** The lines of timers, effects and recurring tasks. */
final class TimerLines {

    private TimerLines() {}

    static Line of(TimerRow row) {
        Line line = new Line("timer", Owner.TIMERS)
                .with("task", row.task())
                .with("key", row.key())
                .with("id", row.id())
                .with("due", Instant.ofEpochMilli(row.due()))
                .with("index", row.index());
        if (row.failures() > 0 || row.state().getDead()) {
            line.with("failures", row.failures())
                    .with("error", row.state().getError())
                    .with("dead", row.state().getDead())
                    .optional("nextAttempt", row.state().getDead() ? null : Instant.ofEpochMilli(row.nextAttempt()));
        }
        return line;
    }

    static Line of(String task, Series series) {
        Schedule schedule = series.getSchedule();
        Line line = new Line("schedule", Owner.TIMERS).with("task", task);
        if (schedule.getCron().isEmpty()) {
            line.with("rate", Duration.ofMillis(schedule.getRateMillis()));
        } else {
            line.with("cron", schedule.getCron()).with("zone", schedule.getZone());
        }
        return line.with("catchUp", schedule.getCatchUp())
                .with("next", Instant.ofEpochMilli(series.getNext()))
                .optional("last", series.getLast() == 0 ? null : Instant.ofEpochMilli(series.getLast()));
    }
}
