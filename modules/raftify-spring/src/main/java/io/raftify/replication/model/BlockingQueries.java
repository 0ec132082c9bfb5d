package io.raftify.replication.model;

import io.raftify.leadership.work.LeaderWork;
import io.raftify.replication.model.StateGate.Reading;
import io.raftify.seam.StallReferee.BlockingQuery;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Knows whether a command waits for queries, and which of them belong to a job or an effect. Thread-safe, and never blocks. */
public final class BlockingQueries {

    private static final long NO_WAIT = 0;

    /** A running query of a job or an effect. Each is equal only to itself. */
    private final class Running {

        private final LeaderWork work;
        private final String query;
        private final long since = System.nanoTime();

        Running(LeaderWork work, String query) {
            this.work = work;
            this.query = query;
        }

        boolean precedesToken() {
            return work.awaitsToken(jobsWithToken);
        }
    }

    private final Set<Running> running = ConcurrentHashMap.newKeySet();
    private volatile Map<LeaderWork.Job, LeaderWork.TokenUse> jobsWithToken = Map.of();

    /** Identifies the wait of the next command. Only one thread at a time applies commands. */
    private volatile long currentWait = NO_WAIT;

    private long waits;

    BlockingQueries() {}

    /** The code of these jobs can reach {@code Leadership.token()}. */
    public void jobsWithToken(Map<LeaderWork.Job, LeaderWork.TokenUse> jobs) {
        jobsWithToken = Map.copyOf(jobs);
    }

    void commandWaits() {
        currentWait = ++waits;
    }

    void commandContinues() {
        currentWait = NO_WAIT;
    }

    /**
     * Runs a query for which commands have to wait.
     *
     * @param work null if neither a job nor an effect has called the query
     */
    public <E extends Throwable> @Nullable Object run(@Nullable LeaderWork work, String name, Reading<E> query)
            throws E {
        if (work == null) {
            return query.run();
        }
        Running begun = new Running(work, name);
        running.add(begun);
        try {
            return query.run();
        } finally {
            running.remove(begun);
        }
    }

    /** Whether a job is in a query, and may ask for its token afterwards. */
    public boolean anyPrecedesToken() {
        return running.stream().anyMatch(Running::precedesToken);
    }

    /** Null if no command waits. Of several queries, it names one that precedes a token, or else the oldest of a job or an effect. */
    public @Nullable BlockingQuery current() {
        long wait = currentWait;
        if (wait == NO_WAIT) {
            return null;
        }
        long now = System.nanoTime();
        Running named = running.stream()
                .max(Comparator.comparing(Running::precedesToken).thenComparingLong(query -> now - query.since))
                .orElse(null);
        return new Blocking(this, wait, named);
    }

    /** @param named null if only other code runs queries */
    private record Blocking(
            BlockingQueries all, long waitId, @Nullable Running named) implements BlockingQuery {

        @Override
        public boolean precedesToken() {
            return named != null && named.precedesToken();
        }

        @Override
        public boolean repeatsWithin(Duration time) {
            return named != null && named.work.outermost().repeatsWithin(time);
        }

        @Override
        public boolean continues() {
            if (all.currentWait == waitId) {
                return true;
            }
            return named != null
                    && all.running.stream()
                            .anyMatch(query -> query.work.outermost().equals(named.work.outermost()));
        }

        @Override
        public @Nullable String advice(Duration held, boolean steppedAside) {
            return named == null ? null : LongQueryAdvice.of(named.work.outermost(), named.query, held, steppedAside);
        }
    }
}
