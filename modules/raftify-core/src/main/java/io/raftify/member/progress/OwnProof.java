package io.raftify.member.progress;

import io.raftify.member.wire.Pulse;

/**
 * This member's proof that it could take part in an election. It comes from a <em>trial</em>, which is one durable write. An idle disk
 * looks healthy although it hangs, so only a write can show that. Not thread-safe.
 */
final class OwnProof {

    private final Timing timing;

    private boolean inTrial;
    private long trialBegan;

    private boolean passed;
    private long passedAt;
    private boolean inLongQuery;

    OwnProof(Timing timing) {
        this.timing = timing;
    }

    /** Returns false if a trial is still running. */
    boolean beginTrial(long now) {
        if (inTrial) {
            return false;
        }
        inTrial = true;
        trialBegan = now;
        return true;
    }

    void trialEnded(long now, Trial trial) {
        inTrial = false;
        passed = trial.written() && trial.nanos() <= timing.slowestWrite();
        passedAt = now;
        inLongQuery = trial.inLongQuery();
    }

    void describe(long now, Pulse.Builder pulse) {
        // A trial also looks for a long query, which takes a moment.
        boolean overdue = inTrial && now - trialBegan > timing.slowestWrite() + ProgressRule.PERIOD.toNanos();
        boolean given = passed && !overdue && now - passedAt <= timing.unit();
        pulse.setProof(given ? Pulse.Proof.GIVEN : Pulse.Proof.MISSING).setInLongQuery(given && inLongQuery);
    }
}
