package io.raftify.member.progress;

import io.raftify.member.wire.Pulse;

/**
 * How long a leader may stall before it steps aside. That time doubles whenever a leader steps aside, because the cause may follow the
 * leadership. It returns to its base once a leader has worked without a stall for a while. Not thread-safe.
 */
final class Patience {

    /** Enough to get from the shortest base to {@link Timing#longestWait}. */
    private static final int MAX_DOUBLINGS = 5;

    /** How many times the current patience a leader has to work without a stall. */
    private static final int CALM_FACTOR = 6;

    private final long base;
    private final long longest;
    private long asideTerm;
    private int doublings;
    private long calm;

    Patience(Timing timing) {
        this.base = timing.firstPatience();
        this.longest = Math.max(base, timing.longestWait());
    }

    long nanos() {
        return Math.min(base << doublings, longest);
    }

    void steppedAside(long term) {
        asideTerm = term;
        doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        calm = 0;
    }

    /** This member has led for that many nanoseconds more, and its longest current stall has that blame. */
    void led(long elapsed, long blame) {
        calm = blame >= base ? 0 : calm + elapsed;
        if (calm >= CALM_FACTOR * nanos()) {
            doublings = 0;
        }
    }

    /** The doublings travel with the pulses, so that every successor knows them. */
    void heard(Pulse pulse) {
        if (pulse.getAsideTerm() > asideTerm) {
            asideTerm = pulse.getAsideTerm();
            doublings = Math.max(0, Math.min(pulse.getDoublings(), MAX_DOUBLINGS));
            calm = 0;
        } else if (pulse.getAsideTerm() == asideTerm && pulse.getDoublings() == 0) {
            doublings = 0;
        }
    }

    void describe(Pulse.Builder pulse) {
        pulse.setAsideTerm(asideTerm).setDoublings(doublings);
    }
}
