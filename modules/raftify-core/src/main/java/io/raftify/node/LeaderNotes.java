package io.raftify.node;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The notes that a leader of preview 5 added to its log entries. Members no longer call any of these methods.
 *
 * @since 0.1.0
 * @deprecated a state machine that wraps that of the replicated beans only needs to pass on {@link StateMachine#standby()}
 */
@Deprecated
public interface LeaderNotes {

    /** Writes no notes, and never holds commands back. */
    LeaderNotes NONE = new LeaderNotes() {};

    /** Appends entries that have a note but no command. */
    @FunctionalInterface
    interface Log {

        /**
         * Completes, normally or not, when this member has applied the entry or has given up.
         *
         * @param compare whether every member is to announce a digest of its state at that entry
         */
        CompletableFuture<?> append(boolean compare);
    }

    /** Replaces the state of diverged members. */
    @FunctionalInterface
    interface Repairs {

        /** Like {@link RaftNode#trust}, but fails if this member has diverged itself, and vouches for nothing. */
        CompletableFuture<?> repairPeers();
    }

    /** Whether notes are written and read. */
    default boolean isActive() {
        return false;
    }

    /** Called whenever the member starts. */
    default void attach(Log log) {}

    /** Called once, if the member has a data directory. */
    default void useRepairs(Repairs repairs) {}

    /** This member leads in that term, and has applied the entries of all earlier terms. */
    default void leads(long term) {}

    /** Why this member, if it leads in that term, may not append commands yet, as a clause; null if it may. */
    default @Nullable String refusal(long term) {
        return null;
    }

    /** Whether {@link #rejection} rejects anything. */
    default boolean hasDisabledCommands() {
        return false;
    }

    /** Why this command is disabled, without a final period; null if it is not. */
    default @Nullable String rejection(byte[] command) {
        return null;
    }

    /** See {@link RaftNode#enableCommands}. */
    default boolean enableCommands() {
        return false;
    }

    /** The note for the next entry that this leader appends; empty for none. */
    default byte[] next(int maxBytes) {
        return new byte[0];
    }

    /** Whether this member has given answers that are in no note yet. */
    default boolean hasUnsentResults() {
        return false;
    }

    /** Called on the apply thread before every entry, also one without a note or a command. */
    default void received(long term, byte[] note, boolean compare) {}

    /** An operator vouches for this member's state. Returns whether it was unverified. */
    default boolean accept() {
        return false;
    }
}
