package io.raftify.node;

import java.util.Set;

/**
 * What members ask before they replace a leader that has stalled. Thread-safe, and no method blocks.
 *
 * <p>This part of a {@link Referee} is not in the supported API.
 *
 * @since 0.1.0
 */
public interface StallReferee {

    /** How a member's own results compare with the {@link #answers} of its leader. */
    enum Verdict {
        SAME,
        /** The member has not applied all of those commands yet. */
        BEHIND,
        /** The results differ, or only a seal could show that the states are equal. */
        DIFFERENT
    }

    /** The evidence of all that this leader has let out. Unlike a note, it reaches the followers without the log. */
    default byte[] answers() {
        return new byte[0];
    }

    /** Compares this follower's results with the {@link #answers} of its leader. */
    default Verdict compareWith(byte[] answers) {
        return Verdict.SAME;
    }

    /**
     * Whether this member would take commands in place of a leader that has stalled. The leader cannot decide that, because its own rules
     * stand still with its apply thread.
     */
    default boolean mayTakeOver() {
        return true;
    }

    /**
     * Makes those {@link #answers} the last ones of that term. What this member computes afterwards stays inside until it follows a later leader.
     *
     * @return false if the member has let out more since then; nothing has changed in that case
     */
    default boolean endAnswers(long term, byte[] answers) {
        return true;
    }

    /** These members run, but make no progress. Called whenever they change. */
    default void stalled(Set<String> members) {}
}
