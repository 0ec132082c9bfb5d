package io.raftify.seam;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a member needs from its state machine to estimate the work of commands. Thread-safe, and no method blocks.
 *
 * @since 0.1.0
 */
@NullMarked
public interface WorkReferee {

    /** Treats all commands as one kind. */
    WorkReferee UNIFORM = new WorkReferee() {};

    /**
     * Commands that share an estimate. A state machine has a bounded number of kinds.
     *
     * @param refusable whether the leader refuses such a command if its answer would come too late
     */
    record Kind(String name, boolean refusable) {

        /** The kind of a command that the state machine cannot name. */
        public static final Kind UNNAMED = new Kind("", true);
    }

    /**
     * Who sends the commands of a kind.
     *
     * @since 0.1.0
     */
    enum Origin {
        /** Somebody who waits for the answer, such as the application or a lock. */
        CALLER,
        TIMER,
        /** The bookkeeping of effects, such as their completions. */
        EFFECT
    }

    /** Names and classifies a serialized command. */
    default Kind kindOf(ByteBuffer command) {
        return Kind.UNNAMED;
    }

    /**
     * Tells who sends a kind that {@link #kindOf} has returned.
     *
     * @since 0.1.0
     */
    default Origin originOf(Kind kind) {
        return Origin.CALLER;
    }

    /**
     * The kind of the command that the state machine has just run, which it need not parse again. Null if it has skipped the command, so that
     * the time says nothing about its kind.
     */
    default @Nullable Kind lastRun() {
        return Kind.UNNAMED;
    }

    /** The total time for which queries and captures of the state have kept commands from running. */
    default long waitedNanos() {
        return 0;
    }
}
