package io.raftify.seam;

import io.raftify.node.DeploymentStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.StateMachine;
import io.raftify.node.UnsupportedEntryException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets a state machine serve from copies of a peer's state while another build of the application decides the commands.
 * Thread-safe, and only {@link #answer} may block.
 *
 * @since 0.1.0
 */
public interface StandbyReferee {

    /** How a member serves while it does not apply the log. */
    enum Mode {
        /** It does not: it is parked. */
        OFF,
        /** From copies of a peer's state. Reads wait for the next one. */
        COPYING,
        /** It cannot hold the state, and sends queries to the leader. */
        FORWARDING
    }

    /** What one run of the member does for its state machine. */
    interface Host {

        /**
         * Replaces the state by that of a peer, and applies the entries that follow it. The state machine gets the copy in {@link
         * StateMachine#restore}. After a failure, the member applies nothing until a later call succeeds.
         *
         * @param reason why the member stops applying, if it has not yet
         * @throws UnsupportedEntryException if the state machine cannot hold that state
         */
        void copyFrom(String peer, String reason) throws IOException;

        /** Whether a read waits for a later state. */
        boolean isAwaited();

        /** The last committed entry that was applied or passed over. */
        long seenIndex();

        /** Returns the peer's {@link StandbyReferee#answer}, which runs the application's code. */
        byte[] query(String peer, byte[] question, Duration timeout) throws IOException;

        /** Returns whether this member no longer leads. */
        boolean handOverTo(String peer);

        /** Exchanges announcements with the peers now. */
        void refreshPeers();

        /** The other members. Like the next two methods, it takes no lock of the engine. */
        Collection<String> peers();

        Set<String> voters();

        @Nullable String leader();

        String self();
    }

    /** Identifies the code that runs here; 0 if it is not known. */
    default long build() {
        return 0;
    }

    default Mode mode() {
        return Mode.OFF;
    }

    /** The last entry at which the state was known to be the one that counts; negative if there is none. A copy has the changes since then. */
    default long faithfulThrough() {
        return -1;
    }

    /** The member has begun to pass over entries, or a read has begun to wait meanwhile. */
    default void awaited() {}

    /** Whether a member that has caught up must not count as ready yet. */
    default boolean holdsReadiness() {
        return false;
    }

    /** What this build, as the leader, objects to in a proposed command; null if it can be appended as it is. */
    default @Nullable Objection review(String proposer, ByteBuffer command) {
        return null;
    }

    /** Why a command is not appended as it was proposed. */
    sealed interface Objection {}

    /** The proposer's build describes the command otherwise, so the log gets these bytes instead. */
    record Amended(ByteBuffer command) implements Objection {}

    /**
     * A command that the leader's build cannot apply.
     *
     * @param reason a clause
     * @param brief whether another build is about to take over, so that the call should wait
     */
    record Unsupported(String reason, boolean brief) implements Objection {}

    /** Whether {@link RaftNode#trust} can make this member continue although it is parked. */
    default boolean canBeTrusted() {
        return false;
    }

    /** Answers a peer's {@link Host#query}. */
    default byte[] answer(byte[] question) throws IOException {
        throw new IOException("its state machine answers no questions");
    }

    /** See {@link RaftNode#deployment}. */
    default DeploymentStatus status() {
        return DeploymentStatus.UNKNOWN;
    }
}
