package io.raftify.member.overload;

import org.jspecify.annotations.NullMarked;

/** What the {@link OverloadRule} knows of an entry, from its arrival at the leader until it is applied or refused. Not thread-safe. */
@NullMarked
public final class Ticket {

    static final long NOT_CHARGED = -1;

    final SenderQueues.Queue queue;
    final QueueEstimate estimate;

    /** In bytes, as {@code max-pending-bytes} counts it. */
    final int size;

    /** Whether the entry can be too late. */
    final boolean refusable;

    final long arrivedAt;
    final long deadline;

    /** Its position in the order of arrival. */
    long number;

    /** The time that it must have to spare. */
    long margin;

    /** Whether it was late on arrival, and has been admitted only because that estimate can be wrong. */
    boolean doubtful;

    /** When it has entered the log. */
    long passedAt;

    /** The work that its queue was charged then. */
    long charge = NOT_CHARGED;

    Ticket(
            SenderQueues.Queue queue,
            QueueEstimate estimate,
            int size,
            boolean refusable,
            long arrivedAt,
            long deadline) {
        this.queue = queue;
        this.estimate = estimate;
        this.size = size;
        this.refusable = refusable;
        this.arrivedAt = arrivedAt;
        this.deadline = deadline;
    }

    /** The time that its caller had left when it arrived. */
    long timeout() {
        return deadline - arrivedAt;
    }
}
