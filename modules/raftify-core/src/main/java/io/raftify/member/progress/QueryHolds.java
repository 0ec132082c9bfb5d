package io.raftify.member.progress;

import io.raftify.member.progress.Observation.Hold;
import io.raftify.seam.StallReferee.BlockingQuery;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows the queries for which this member's commands wait, and reports each one that has held it up as the leader. Not thread-safe. */
final class QueryHolds {

    /** One query has kept the commands of this leader waiting for that long. */
    record Report(BlockingQuery query, Duration held, boolean steppedAside) {}

    private final Timing timing;
    private final Consumer<Report> reports;

    private @Nullable BlockingQuery current;
    private long since;
    private boolean led;
    private boolean reported;

    /** The query during which this member last stepped aside. */
    private @Nullable BlockingQuery deposing;

    /** @param reports must not block */
    QueryHolds(Timing timing, Consumer<Report> reports) {
        this.timing = timing;
        this.reports = reports;
    }

    /** @param blocking null if no command waits for a query now */
    void look(long now, @Nullable BlockingQuery blocking, boolean leads) {
        if (!Objects.equals(blocking, current)) {
            report(now, timing.shortestPatience(), false);
            current = blocking;
            since = now;
            led = false;
            reported = false;
        }
        led |= leads;
    }

    void steppedAside(long now) {
        deposing = current;
        // A query that has only just begun is not the cause.
        report(now, timing.unit(), true);
    }

    /** The kind of the query for which a command waits. */
    Hold hold() {
        if (current == null) {
            return Hold.NONE;
        }
        if (current.precedesToken()) {
            return Hold.QUERY_BEFORE_TOKEN;
        }
        return current.repeatsWithin(Duration.ofNanos(timing.longestWait())) ? Hold.QUERY_THAT_FOLLOWS : Hold.QUERY;
    }

    /** Whether commands have waited for one query for at least a unit. */
    boolean isLong(long now) {
        return current != null && now - since >= timing.unit();
    }

    boolean isInDeposingQuery() {
        return deposing != null && deposing.continues();
    }

    private void report(long now, long shortestHold, boolean steppedAside) {
        if (current != null && led && !reported && now - since >= shortestHold) {
            reports.accept(new Report(current, Duration.ofNanos(now - since), steppedAside));
            reported = true;
        }
    }
}
