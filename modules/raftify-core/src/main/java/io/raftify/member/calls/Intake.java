package io.raftify.member.calls;

import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Outcome;
import java.util.function.Consumer;

/**
 * The first and the last step of every entry on the leader. It counts the commands, and lets no result out that a successor has not
 * vouched for. Thread-safe.
 */
public final class Intake implements Calls.Leader {

    private static final Outcome STEPS_ASIDE = Outcome.of(Outcome.Kind.NOT_TAKEN, "it is about to step aside");
    private static final Outcome STEPPED_ASIDE = Outcome.of(Outcome.Kind.UNKNOWN, "it has stepped aside");

    private final Calls.Leader next;
    private final Consensus consensus;
    private final Demand demand = new Demand();

    private volatile boolean draining;

    Intake(Calls.Leader next, Consensus consensus) {
        this.next = next;
        this.consensus = consensus;
    }

    public Demand demand() {
        return demand;
    }

    /** While this is on, only marks, seals and notes are taken, so that a successor can apply and check all that this leader has answered. */
    public void drain(boolean on) {
        draining = on;
    }

    @Override
    public void take(Attempt attempt, Consumer<Outcome> ended) {
        ProposedEntry entry = attempt.entry();
        long term = consensus.storedTerm();
        // An entry with priority passes the others, so its result does not show that they move.
        boolean counted = !entry.hasPriority();
        boolean note = !counted && !entry.fields().hasCommand();
        if ((draining && !note) || consensus.hasResigned(term)) {
            // Otherwise the drain would seem to end the stall that has caused it.
            demand.willComeAgain();
            ended.accept(STEPS_ASIDE);
            return;
        }
        if (counted) {
            demand.begin();
        }
        next.take(attempt, outcome -> {
            if (counted) {
                count(outcome);
            } else if (outcome.kind() == Outcome.Kind.NOT_TAKEN) {
                demand.willComeAgain();
            }
            // The proposer then gets the result from the successor.
            boolean late = outcome.kind() == Outcome.Kind.RESULT && consensus.hasResigned(term);
            ended.accept(late ? STEPPED_ASIDE : outcome);
        });
    }

    private void count(Outcome outcome) {
        switch (outcome.kind()) {
            case UNKNOWN, NOT_TAKEN -> demand.deferred();
            case OVERLOADED, DISK_FULL, TOO_LARGE, UNSUPPORTED, UNSUPPORTED_FOR_NOW, KEY_EXPIRED -> demand.refused();
            case RESULT, NOT_KEPT, FORGOTTEN, RESOLVED, KEY_REUSED, KEYS_FULL, SESSION_EXPIRED -> demand.served();
        }
    }
}
