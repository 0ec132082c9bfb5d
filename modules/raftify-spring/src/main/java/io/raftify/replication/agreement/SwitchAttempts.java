package io.raftify.replication.agreement;

/**
 * Decides when the leader of the deciding build may pause commands for a switch, and for how long. Times are in milliseconds.
 *
 * <p>An attempt begins with a <em>rehearsal</em>: the leader seals while commands continue, and measures how long the next build needs to
 * get that state and to keep it. Only a rehearsal that ends in time is followed by a pause. For example, a voter that cannot write
 * snapshots never ends a rehearsal in which it has to copy, so it costs the callers nothing.
 */
final class SwitchAttempts {

    /** A pause that ends without a switch is followed by this many times as much service. */
    private static final int SERVICE_PER_PAUSE = 9;

    /** After this many election timeouts beyond its limit, a pause has ended under another leader. */
    private static final int HAND_OVER_TIMEOUTS = 8;

    private final long electionTimeout;

    /** The lowest mark that counts for the rehearsal; 0 if there is no rehearsal. */
    private long rehearsal;

    private long rehearsalBegan;

    /** How long a rehearsal may take. A slower one doubles this, so that a build that is always slow does decide in the end. */
    private long allowance;

    /** When the last pause began; {@link Agreement#NEVER} if this member has taken commands since. */
    private long pauseBegan = Agreement.NEVER;

    private long pauseLimit;
    private boolean pausing;
    private long notBefore;

    SwitchAttempts(long electionTimeout) {
        this.electionTimeout = electionTimeout;
        this.allowance = electionTimeout;
    }

    long rehearsal() {
        return rehearsal;
    }

    /** Begins a rehearsal at that index, unless an attempt is under way or the callers are still owed service. */
    void rehearseIfDue(long index, long now) {
        if (rehearsal == 0 && pauseBegan == Agreement.NEVER && now >= notBefore) {
            rehearsal = index + 1;
            rehearsalBegan = now;
        }
    }

    /** A quorum has kept the state of the rehearsal. */
    void rehearsed(long now) {
        long duration = now - rehearsalBegan;
        rehearsal = 0;
        if (duration > allowance) {
            allowance *= 2;
            return;
        }
        pausing = true;
        pauseBegan = now;
        pauseLimit = electionTimeout + 2 * duration;
    }

    boolean pauses(long now) {
        return pausing && now - pauseBegan <= pauseLimit;
    }

    /** Ends the rehearsal or the pause. */
    void cancel() {
        rehearsal = 0;
        pausing = false;
    }

    /** This member takes commands, so a pause that it has begun has failed. */
    void serves(long now) {
        if (pauseBegan != Agreement.NEVER) {
            long paused = Math.min(now - pauseBegan, pauseLimit + HAND_OVER_TIMEOUTS * electionTimeout);
            notBefore = pauseBegan + paused + SERVICE_PER_PAUSE * paused;
            pauseBegan = Agreement.NEVER;
            pausing = false;
        }
    }
}
