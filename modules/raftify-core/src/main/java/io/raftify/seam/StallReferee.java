package io.raftify.seam;

import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What members ask before they replace a leader that has stalled. Thread-safe, and no method blocks.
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

    /** A query for which this member's next command waits. Two objects are equal if they describe the same wait for the same query. */
    interface BlockingQuery {

        /** Whether a job runs the query, and may ask for its fencing token afterwards. A former leader would get none. */
        boolean precedesToken();

        /** Whether the next leader is likely to start the same work within that time, as with an effect or a job that polls. */
        boolean repeatsWithin(Duration time);

        /** Whether the query still runs. A later query of the same run of a job or an effect counts too. */
        boolean continues();

        /** Names the job or the effect that runs the query, and the remedies; null if other code runs it. This method may block. */
        @Nullable String advice(Duration held, boolean steppedAside);
    }

    /** Null if no command waits for a query now. */
    default @Nullable BlockingQuery blockingQuery() {
        return null;
    }

    /** Whether a query that {@linkplain BlockingQuery#precedesToken precedes a token} runs now, even if no command waits for it. */
    default boolean runsQueryBeforeToken() {
        return false;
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
