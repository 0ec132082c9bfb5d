package io.raftify.member.calls;

import org.jspecify.annotations.NullMarked;

/** What the {@link OverloadRule} knows of an entry, from its arrival at the leader until it is applied or refused. Not thread-safe. */
@NullMarked
final class Ticket {

    final WorkEstimate estimate;

    /** Whether the entry can be too late. */
    final boolean refusable;

    final long arrivedAt;
    final long deadline;

    /** The time that it must have to spare. */
    long margin;

    /** Whether it was late on arrival, and has been admitted only because that estimate can be wrong. */
    boolean doubtful;

    /** When it has entered the log. */
    long passedAt;

    Ticket(WorkEstimate estimate, boolean refusable, long arrivedAt, long deadline) {
        this.estimate = estimate;
        this.refusable = refusable;
        this.arrivedAt = arrivedAt;
        this.deadline = deadline;
    }

    /** The time that its caller had left when it arrived. */
    long timeout() {
        return deadline - arrivedAt;
    }
}
