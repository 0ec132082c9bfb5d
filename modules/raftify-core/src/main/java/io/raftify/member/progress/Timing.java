package io.raftify.member.progress;

import io.raftify.node.InvalidSettingException;
import java.time.Duration;

/** The durations of the rule on progress, in nanoseconds. Most of them are multiples of a {@link #unit}. Immutable. */
public final class Timing {

    private static final Duration SHORTEST_UNIT = Duration.ofSeconds(1);

    /** Leaves a unit and a half of the promised four for noticing the stall, and for the election. */
    private static final double UNITS_TO_STEP_ASIDE = 2.5;

    /** Longer than a leader takes to step aside, so that its stall makes no other member unready. */
    private static final int UNITS_TO_STALL = 4;

    private static final int UNITS_OF_LONGEST_WAIT = 80;

    /** A candidate stores its own vote. Each other voter then stores the term and its vote, and all of that has one election timeout. */
    private static final int WRITES_OF_AN_ELECTION = 3;

    /** A longer patience makes no difference to anybody, and its multiples would overflow. */
    private static final Duration ENDLESS_PATIENCE = Duration.ofDays(365);

    private final Duration electionTimeout;
    private final long unit;
    private final long firstPatience;

    private Timing(Duration electionTimeout, long unit, long firstPatience) {
        this.electionTimeout = electionTimeout;
        this.unit = unit;
        this.firstPatience = firstPatience;
    }

    /** The durations with the shortest patience. */
    public static Timing of(Duration electionTimeout) {
        long unit = Math.max(SHORTEST_UNIT.toNanos(), electionTimeout.toNanos());
        return new Timing(electionTimeout, unit, shortestPatience(unit));
    }

    /** See {@link io.raftify.seam.InternalNode#stepAsideAfter}. */
    public Timing withFirstPatience(Duration patience) {
        Duration shortest = Duration.ofNanos(shortestPatience());
        if (patience.compareTo(shortest) < 0) {
            throw new InvalidSettingException(
                    "stepAsideAfter",
                    "A stalled leader cannot step aside after " + patience.toMillis()
                            + "ms, because a short pause would"
                            + " then change the leader. With an election timeout of " + electionTimeout.toMillis()
                            + "ms, the time must be at least " + shortest.toMillis() + "ms.");
        }
        Duration bounded = patience.compareTo(ENDLESS_PATIENCE) > 0 ? ENDLESS_PATIENCE : patience;
        return new Timing(electionTimeout, unit, bounded.toNanos());
    }

    /** One second, or the election timeout if that is longer. A pulse and a proof count for this long. */
    long unit() {
        return unit;
    }

    /** How long a leader may stall, if no leader has stepped aside recently. */
    long firstPatience() {
        return firstPatience;
    }

    /** The default of {@link #firstPatience}. */
    long shortestPatience() {
        return shortestPatience(unit);
    }

    private static long shortestPatience(long unit) {
        return (long) (UNITS_TO_STEP_ASIDE * unit);
    }

    /** How long the others could have done a member's work before it is stalled. */
    long untilStalled() {
        return UNITS_TO_STALL * unit;
    }

    /** The limit of every rule that keeps a stalled leader for longer than its first patience. */
    long longestWait() {
        return UNITS_OF_LONGEST_WAIT * unit;
    }

    /** The slowest durable write with which an election still succeeds. */
    long slowestWrite() {
        return electionTimeout.toNanos() / WRITES_OF_AN_ELECTION;
    }
}
