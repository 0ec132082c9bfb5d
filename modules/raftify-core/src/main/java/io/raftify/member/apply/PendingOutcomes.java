package io.raftify.member.apply;

import io.raftify.member.consensus.Outcome;
import io.raftify.seam.OutcomeReferee;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The proposers of committed entries. Each waits until its entry is applied, and until the referee lets the outcome out. Thread-safe. */
final class PendingOutcomes {

    private static final Logger log = LoggerFactory.getLogger(PendingOutcomes.class);

    /** After this time, the proposer sends its entry again, possibly to another leader. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Outcome UNCONFIRMED =
            Outcome.of(Outcome.Kind.UNKNOWN, "the members have not confirmed the leader's state yet");

    private static final class Proposer {
        final long index;
        final Consumer<Outcome> ended;
        final long since = System.nanoTime();

        @Nullable Outcome outcome;

        long lastCommand;

        /** Whether the referee has let the outcome out, which is final. */
        boolean released;

        Proposer(long index, Consumer<Outcome> ended) {
            this.index = index;
            this.ended = ended;
        }
    }

    private final OutcomeReferee referee;
    private final Deque<Proposer> unapplied = new ArrayDeque<>();
    private final Deque<Proposer> applied = new ArrayDeque<>();

    /** Whether a thread is within {@link #deliver}. */
    private boolean delivering;

    PendingOutcomes(OutcomeReferee referee) {
        this.referee = referee;
    }

    synchronized void expect(long index, Consumer<Outcome> ended) {
        unapplied.add(new Proposer(index, ended));
    }

    synchronized void applied(long index, Outcome outcome) {
        if (!unapplied.isEmpty() && unapplied.element().index == index) {
            Proposer proposer = unapplied.remove();
            proposer.outcome = outcome;
            proposer.lastCommand = referee.lastCommand();
            applied.add(proposer);
        }
    }

    /** Asks the referee about the outcomes that wait for their batch. Call it before the referee stops letting outcomes out. */
    synchronized void releaseReady() {
        for (Proposer proposer : applied) {
            if (isHeld(proposer)) {
                return;
            }
        }
    }

    /** The state from which the outcomes come is no longer used. */
    synchronized void abandon(String reason) {
        applied.addAll(unapplied);
        unapplied.clear();
        for (Proposer proposer : applied) {
            if (proposer.outcome == null || isHeld(proposer)) {
                proposer.outcome = Outcome.of(Outcome.Kind.UNKNOWN, reason);
            }
        }
    }

    /** Gives up the entries that a long pause has kept from being applied. */
    synchronized void expire() {
        while (!unapplied.isEmpty() && isOverdue(unapplied.element())) {
            applied(unapplied.element().index, UNCONFIRMED);
        }
    }

    /** The number of outcomes that are not delivered yet. */
    synchronized int ready() {
        return applied.size();
    }

    /**
     * Runs the code of the proposers, so the caller must hold no lock. If another thread is delivering, that one also takes the new
     * outcomes, which keeps their order.
     */
    void deliver() {
        for (Proposer next = beginDelivery(); next != null; next = continueDelivery()) {
            try {
                next.ended.accept(next.outcome != null ? forCaller(next.outcome) : UNCONFIRMED);
            } catch (RuntimeException | Error failed) {
                log.error(
                        "The outcome of entry {} has not reached its caller, whose call ends at its deadline",
                        next.index,
                        failed);
            }
        }
    }

    private synchronized @Nullable Proposer beginDelivery() {
        return delivering ? null : continueDelivery();
    }

    private synchronized @Nullable Proposer continueDelivery() {
        delivering = false; // Also if the referee throws.
        Proposer next = nextDue();
        delivering = next != null;
        return next;
    }

    private Outcome forCaller(Outcome outcome) {
        if (outcome.kind() != Outcome.Kind.RESULT) {
            return outcome;
        }
        byte[] result = referee.forCaller(outcome.result());
        return Arrays.equals(result, outcome.result()) ? outcome : Outcome.result(result);
    }

    private @Nullable Proposer nextDue() {
        Proposer first = applied.peek();
        if (first != null && isHeld(first)) {
            if (!isOverdue(first)) {
                return null;
            }
            first.outcome = UNCONFIRMED;
        }
        return applied.poll();
    }

    /** Only a result depends on what the commands have computed. */
    private boolean isHeld(Proposer proposer) {
        if (proposer.released || proposer.outcome == null || proposer.outcome.kind() != Outcome.Kind.RESULT) {
            return false;
        }
        proposer.released = referee.mayExpose(proposer.lastCommand);
        return !proposer.released;
    }

    private static boolean isOverdue(Proposer proposer) {
        return System.nanoTime() - proposer.since > PATIENCE_NANOS;
    }
}
