package io.raftify.seam;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the leader asks before it transfers the leadership, or lets a voter go. Thread-safe.
 *
 * @since 0.1.0
 */
public interface HandOverReferee {

    /** See {@link StandbyReferee#build}. */
    long build();

    /**
     * This leader is about to hand over by choice, so the evidence for its last answers goes into the log first. Unlike the other
     * methods, this one blocks, for at most that long.
     */
    default void prepareHandOver(Duration timeout) throws InterruptedException {}

    /** Whether that voter is known to be able to take commands at once. */
    default boolean mayTransferTo(String peer) {
        return true;
    }

    /** Why that member would only hand the leadership back, as a predicate of its name; null if it would not. */
    default @Nullable String objectionToLeader(String peer) {
        return null;
    }

    /**
     * Asks whether another voter can continue the state if that member goes. If this member asks about itself, commands may pause for
     * some seconds.
     *
     * @return what the departure waits for, as a clause; null if the member may go
     */
    default @Nullable String prepareDeparture(String member) {
        return null;
    }
}
