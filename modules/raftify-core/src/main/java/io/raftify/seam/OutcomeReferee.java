package io.raftify.seam;

/**
 * What a member asks before it returns an outcome to a caller. Thread-safe, and no method blocks.
 *
 * @since 0.1.0
 */
public interface OutcomeReferee {

    /** The last command that the state machine has run. */
    default long lastCommand() {
        return 0;
    }

    /** Whether an outcome may leave the member, if that was the last command when the outcome was computed or looked up. */
    default boolean mayExpose(long command) {
        return true;
    }

    /** What the caller gets for a result that may leave the member. The result can be a stored one, as for a retry. */
    default byte[] forCaller(byte[] result) {
        return result;
    }
}
