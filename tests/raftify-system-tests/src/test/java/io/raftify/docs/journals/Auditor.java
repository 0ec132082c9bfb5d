package io.raftify.docs.journals;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Keeps summing the balances and the postings. Closing it fails if any reading has shown a state that the ledger never had. */
final class Auditor implements AutoCloseable {

    /** @param beyondPosition the distance between the last row and the stored position */
    record Reading(long balances, long postings, long beyondPosition) {}

    private static final Reading RIGHT = new Reading(0, 0, 0);

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<Reading> wrong = new CopyOnWriteArrayList<>();
    private final AtomicInteger readings = new AtomicInteger();
    private final Future<?> task;

    Auditor(JdbcClient jdbc) {
        task = thread.scheduleWithFixedDelay(() -> read(jdbc), 0, 50, TimeUnit.MILLISECONDS);
    }

    private void read(JdbcClient jdbc) {
        Reading reading;
        try {
            reading = jdbc.sql("""
                    SELECT (SELECT coalesce(sum(cents), 0) FROM balances) AS balances,
                           (SELECT coalesce(sum(cents), 0) FROM postings) AS postings,
                           (SELECT coalesce(max(number), 0) FROM postings) - split_part(last_position, ':', 1)::bigint AS beyond_position
                    FROM raftify_journal
                    """).query(Reading.class).single();
        } catch (DataAccessResourceFailureException duringOutage) {
            return;
        }
        readings.incrementAndGet();
        if (!reading.equals(RIGHT)) {
            wrong.add(reading);
        }
    }

    @Override
    public void close() throws Exception {
        try {
            if (task.isDone()) {
                task.get(); // Throws what has ended the readings.
            }
        } finally {
            thread.shutdownNow();
        }
        assertThat(wrong).isEmpty();
        assertThat(readings).hasPositiveValue();
        System.out.println("The balances added up in " + readings + " readings.");
    }
}
