package io.raftify.member.overload;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The work of one kind of command in one sender's queue. One sender's orders can be much larger than another's. Turns then change their mix
 * in the log, so the mean of all senders would be wrong for both. Not thread-safe.
 */
@NullMarked
final class QueueEstimate {

    private final WorkEstimate ofAllSenders;
    private final BooleanSupplier takingTurns;

    /** Null until such a command of this sender has run in the present backlog. */
    private @Nullable WorkEstimate ofSender;

    QueueEstimate(WorkEstimate ofAllSenders, BooleanSupplier takingTurns) {
        this.ofAllSenders = ofAllSenders;
        this.takingTurns = takingTurns;
    }

    /** The estimate that counts now. */
    WorkEstimate current() {
        return ofSender != null && takingTurns.getAsBoolean() ? ofSender : ofAllSenders;
    }

    /** Adds a run during a backlog to the sender's own estimate. See {@link WorkEstimate#add}. */
    void add(long period, long work, boolean late, long now) {
        if (ofSender == null) {
            ofSender = new WorkEstimate((long) ofAllSenders.fastest());
        }
        ofSender.add(period, work, late, now);
    }

    void endBacklog() {
        ofSender = null;
    }

    void callRefused(long now) {
        current().callRefused(now);
    }

    void callPassed() {
        ofAllSenders.callPassed();
        if (ofSender != null) {
            ofSender.callPassed();
        }
    }
}
