package io.raftify.member.progress;

/** Measures how long one kind of work has waited without moving. Not thread-safe. */
final class Stall {

    /** What the other members show about the work that waits here. */
    enum Others {
        /** They have done it, or could do it. */
        COULD,
        /** They are slow at the same work. */
        SLOW_TOO,
        UNKNOWN;

        static Others of(boolean could, boolean slow) {
            if (could) {
                return COULD;
            }
            return slow ? SLOW_TOO : UNKNOWN;
        }
    }

    private long position;
    private int looks;
    private long blame;

    /**
     * Takes one observation into account.
     *
     * @param elapsed the nanoseconds since the previous observation
     * @param now a number that changes whenever the work moves
     */
    void look(long elapsed, long now, boolean waiting, Others others) {
        if (now != position || !waiting) {
            position = now;
            looks = 0;
            blame = 0;
            return;
        }
        looks++;
        blame += switch (others) {
            case COULD -> elapsed;
            case SLOW_TOO -> -elapsed;
            case UNKNOWN -> 0;
        };
    }

    /** Whether the work has waited from one observation to the next. */
    boolean isHeldUp() {
        return looks >= 2;
    }

    /**
     * The nanoseconds for which the others could have done the work, less those for which they were slow too. So a command that takes
     * 10 s on the others may take 20 s here before any time counts.
     */
    long blame() {
        return blame;
    }
}
