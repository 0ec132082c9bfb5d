package io.raftify.node;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells a member whether its state is the one that counts. The member asks before it applies an entry, appends a command, returns an
 * outcome, writes a snapshot, sends a copy or lets another member lead. The defaults describe a state that always counts.
 *
 * <p>Replicated beans implement this interface. It is not part of the supported API. The methods that are called <em>between
 * entries</em> run one at a time and in the order of the log. All other methods can be called from any thread, and do not block.
 *
 * @since 0.1.0
 */
@SuppressWarnings("deprecation") // A wrapper that was written for preview 5 may pass on only the notes.
public interface Referee extends Standby, LeaderNotes {

    /** Lets everything pass. */
    Referee NONE = new Referee() {};

    /** The referee of a state machine. A wrapper passes it on with {@link StateMachine#standby()} or {@link StateMachine#leaderNotes()}. */
    static Referee of(StateMachine stateMachine) {
        if (stateMachine.standby() instanceof Referee referee) {
            return referee;
        }
        return stateMachine.leaderNotes() instanceof Referee referee ? referee : NONE;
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

    /** What one run of the member does for its referee. */
    interface Member extends Standby.Host {

        /** Runs the action between entries, and then applies the entries that had to wait. Does nothing once the member closes. */
        void betweenEntries(Runnable action);

        /** Returns to the first entry that the member has passed over, and applies the log from there. Call between entries. */
        void applyPassedEntries();

        /** Appends an entry that has this note and no command. The future tells only that the attempt has ended. */
        CompletableFuture<?> append(byte[] note);

        /** A committed entry that the member has yet to apply; null if the engine has appended that entry for itself. */
        @Nullable Logged committed(long index);

        long commitIndex();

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

    // Following the log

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

    /** An operator chooses this member's state up to that entry. Returns whether that was needed. Called between entries. */
    default boolean trust(long through) {
        return false;
    }

    // Letting the state out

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

    /** The leader has sent its {@link #note} with a read index. Called before any read gets that index. */
    default void leaderAnswered(byte[] note) {}

    default boolean maySnapshot() {
        return true;
    }

    /** Completes when the entries that follow the last command are applied, or are not worth waiting for. It never fails. */
    default CompletableFuture<?> pendingComparison() {
        return CompletableFuture.completedFuture(null);
    }

    /** The member needs a snapshot, but {@link #maySnapshot} was false. */
    default void snapshotDue() {}

    /** The member fixes its state for a snapshot. It runs the result once that is on disk. Called between entries. */
    default Runnable snapshotting() {
        return () -> {};
    }

    /** Whether the newest snapshot may lack data of the state that counts, or have other data. */
    default boolean isSnapshotInDoubt() {
        return false;
    }

    /** Calls back between entries: with true if the peer may copy the current state, and with false if it has to ask another member. */
    default void copyRequested(String peer, long atLeast, Consumer<Boolean> answer) {
        answer.accept(false);
    }

    // Leading

    /** This member leads in that term; 0 if it does not lead. Called between entries. */
    @Override
    default void leads(long term) {}

    /** Why this member may not append commands in that term, without a final period; null if it may. */
    @Override
    default @Nullable String refusal(long term) {
        return null;
    }

    /** Why this command is disabled, without a final period; null if it is not. */
    default @Nullable String rejection(ByteBuffer command) {
        return null;
    }

    /** See {@link RaftNode#enableCommands}. */
    @Override
    default boolean enableCommands() {
        return false;
    }

    /** The note for the next entry that this leader appends; empty for none. */
    default byte[] note() {
        return new byte[0];
    }

    /**
     * This leader is about to hand over by choice, so the evidence for its last answers goes into the log first. Unlike the other
     * methods, this one blocks, for at most that long.
     */
    default void prepareHandOver(Duration timeout) throws InterruptedException {}

    // Peers

    /** What this member tells its peers about its state. */
    default byte[] report() {
        return new byte[0];
    }

    /** A peer's {@link #report} has arrived. The report of an earlier release is empty. */
    default void heard(String peer, byte[] report) {}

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

    // Replacing a stalled leader

    /** How a member's own results compare with the {@link #answers} of its leader. */
    enum Verdict {
        SAME,
        /** The member has not applied all of those commands yet. */
        BEHIND,
        /** The results differ, or only a seal could show that the states are equal. */
        DIFFERENT
    }

    /** The evidence of all that this leader has let out. Unlike a {@link #note}, it reaches the followers without the log. */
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
