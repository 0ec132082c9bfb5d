package io.raftify.seam;

import io.raftify.node.RaftNode;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tells a member whether its state is the one that counts. This interface has the questions of the thread that applies the log.
 * Each other part of the member has an interface of its own, such as {@link OutcomeReferee}. The defaults describe a state that always counts.
 *
 * <p>Replicated beans implement this interface. The methods that are called <em>between
 * entries</em> run one at a time and in the order of the log. All other methods can be called from any thread, and do not block.
 *
 * @since 0.1.0
 */
public interface Referee
        extends CallReferee,
                OutcomeReferee,
                SnapshotReferee,
                PeerReferee,
                HandOverReferee,
                StallReferee,
                StandbyReferee,
                MigratedKeys,
                Standby {

    /** Lets everything pass. */
    Referee NONE = new Referee() {};

    /** The referee of a state machine. A wrapper passes it on with {@link StateMachine#standby()}. */
    static Referee of(StateMachine stateMachine) {
        return stateMachine.standby() instanceof Referee referee ? referee : NONE;
    }

    /** What the member does with its next committed entry. */
    enum Next {
        APPLY,
        /** The state is not usable, so the member only shows the entry to {@link #skipped}. */
        PASS_OVER,
        /** The member shows the entry to {@link #skipped} now, and applies it later. */
        LOOK_AHEAD,
        WAIT
    }

    /**
     * What a referee reads of a committed entry.
     *
     * @param note what the leader has added; empty if it has added nothing
     */
    record Logged(long index, long term, boolean hasCommand, ByteBuffer note) {}

    /**
     * How large a copy is.
     *
     * @param fetched the bytes of the rows that stay in tables, including those of the copy's further rounds
     * @param limit the bytes of the largest difference that fits the heap
     * @param withoutRounds how long the copy took before its first further round; zero until then
     */
    record CopySize(long fetched, long limit, Duration withoutRounds) {

        public boolean isLarge() {
            return fetched > limit;
        }
    }

    /** What one run of the member does for its referee. */
    interface Member extends StandbyReferee.Host {

        /** The size of the running copy so far, or else of the last one. */
        default CopySize copySize() {
            return new CopySize(0, Long.MAX_VALUE, Duration.ZERO);
        }

        /** Runs the action between entries, and then applies the entries that had to wait. Does nothing once the member closes. */
        void betweenEntries(Runnable action);

        /** Returns to the first entry that the member has passed over, and applies the log from there. Call between entries. */
        void applyPassedEntries();

        /** Appends an entry that has this note and no command. The future tells only that the attempt has ended. */
        CompletableFuture<?> append(byte[] note);

        /** A committed entry that the member has yet to apply; null if the engine has appended that entry for itself. */
        @Nullable Logged committed(long index);

        long commitIndex();

        /** Tells the followers the commit index now, and not with the next entry or heartbeat. Does not block. */
        void announceCommit();

        /** The last entry in the log on disk. */
        long storedIndex();

        /** See {@link RaftNode#snapshot}. */
        CompletableFuture<Long> snapshot();

        /** Whether the peer is connected, and has not failed. A member that has failed still sends its last report. */
        boolean takesPart(String peer);

        Duration electionTimeout();
    }

    /** Called whenever the member starts, before it loads a snapshot. */
    default void start(Member member) {}

    /** Called between entries. */
    default Next next() {
        return Next.APPLY;
    }

    /** Why the member passes over entries, as a clause. */
    default String reason() {
        return "its state is not usable";
    }

    /** Why no member can serve until an operator acts, although this one applies its log; null if one can. */
    default @Nullable String deadlock() {
        return null;
    }

    /** Called between entries. Either {@link #applied} or {@link #failed} follows. */
    default void applying(Logged entry) {}

    /** Called between entries. */
    default void applied() {}

    /** The state machine has rejected the entry. Called between entries. */
    default void failed(String reason) {}

    /** The member has read an entry without applying it. Called between entries. */
    default void skipped(Logged entry) {}

    /**
     * The state machine has restored a snapshot or a copy. Called between entries.
     *
     * @param refusal why the state machine could not hold that snapshot; null if it could
     */
    default void loaded(long index, @Nullable String refusal) {}

    /**
     * The first linearizable read of this run has succeeded. The member has needed at most about two seconds to apply what the leader had
     * committed, so its backlog is short.
     */
    default void caughtUp() {}

    /** An operator chooses this member's state up to that entry. Returns whether that was needed. Called between entries. */
    default boolean trust(long through) {
        return false;
    }

    /** This member leads in that term; 0 if it does not lead. Called between entries. */
    default void leads(long term) {}

    /** Completes within the timeout, with the cause and the action if the cluster must stay paused, or else with null. */
    default CompletableFuture<@Nullable String> objectionToResume(Duration timeout) {
        return CompletableFuture.completedFuture(null);
    }

    /** See {@link RaftNode#enableCommands}. */
    default boolean enableCommands() {
        return false;
    }

    @Override
    default long build() {
        return StandbyReferee.super.build();
    }
}
