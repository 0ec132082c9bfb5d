package io.raftify.replication.agreement;

/**
 * Decides whether a switch may pause commands for this member's copy. Times are in milliseconds.
 *
 * <p>A copy is <em>large</em> once it has fetched more rows than any difference in the heap has. It then takes as long as the whole map
 * does. For example, a pause for a copy of 10 GB would last many minutes, so the switch waits until a later copy is small.
 */
final class LargeCopies {

    /** After this many in a row, no later copy is expected to be small. That is so if the type of a key has changed. */
    private static final int HOPELESS = 3;

    /** A switch needs a small copy for its rehearsal and another for its pause. So fewer than this do not interrupt a row of large ones. */
    private static final int CONVERGED = 3;

    /** Commands then pause for a large copy, if the last one was shorter than this. */
    private static final long LONGEST_PAUSE = 30_000;

    private boolean running;
    private int inARow;
    private int smallInARow;
    private long lastDuration;

    void began() {
        running = true;
    }

    /** The running copy has failed, or the member has loaded a state. */
    void ended() {
        running = false;
    }

    void count(Event.Copied copy) {
        if (copy.large()) {
            inARow = Math.min(inARow + 1, HOPELESS);
            smallInARow = 0;
            lastDuration = copy.duration();
        } else if (++smallInARow == CONVERGED) {
            inARow = 0;
        }
    }

    /** Whether the member reports that it is not prepared, which cancels a rehearsal or a pause. */
    boolean delaysSwitch() {
        return running && (inARow < HOPELESS || areTooLong());
    }

    /** Whether the switch waits for as long as the writes continue. */
    boolean areTooLong() {
        return inARow == HOPELESS && lastDuration >= LONGEST_PAUSE;
    }
}
