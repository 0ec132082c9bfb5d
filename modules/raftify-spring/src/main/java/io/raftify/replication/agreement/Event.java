package io.raftify.replication.agreement;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Something that has happened to a member. Its shell passes each event to {@link Agreement#step}. */
public sealed interface Event {

    /**
     * The state was replaced by the member's own snapshot, by the leader's, or by a copy. This is the first event after a start. The
     * shell has abandoned its unfinished digest, snapshot and copy, and continues with the entry after {@code summary.index()}.
     *
     * @param written the digest of the state as its writer had it
     * @param loaded the digest of the state as this build has it; null if this build cannot read it
     */
    record Loaded(Summary summary, Digest written, @Nullable Digest loaded, boolean copy) implements Event {}

    /**
     * The next committed entry was applied. No reader has seen its effect yet.
     *
     * @param outcomes the running hash of all outcomes so far
     * @param details a hash of what {@code outcomes} leaves out, such as the fields of exceptions
     * @param recorded whether the member's replay record shows that the deciding build had the same outcome for this command
     * @param erratic whether the analysis has found that this command may give every member another state
     */
    record Applied(Entry entry, long outcomes, long details, boolean recorded, boolean erratic) implements Event {}

    /** The next entry is a command in which this member hung or failed before its restart, when it ran the deciding build. */
    record Unfinished(long command) implements Event {}

    /** The member could not apply the next entry, or the entry contradicts its replay record. Its state is no longer usable. */
    record Failed() implements Event {}

    /** The state that was just loaded has not passed the gate. An earlier release wrote it, or an operator has chosen it. */
    record Doubted() implements Event {}

    /**
     * The shell has learned more about this member. The build can change only before the member applies its first command.
     *
     * @param canHold false if the state is too large for a digest after each batch of commands
     */
    record Runs(long build, boolean canHold) implements Event {}

    /** The next committed entry was read, but not applied. */
    record PassedOver(Entry entry) implements Event {}

    /** While the member pauses at a mark, the shell has read a later committed entry. It delivers that entry again in its turn. */
    record Foreseen(Entry entry) implements Event {}

    /** The digest that {@link Action.Capture} asked for is ready. */
    record Captured(long mark, Digest digest) implements Event {}

    /** The snapshot that {@link Action.Store} asked for is on disk. */
    record Stored(Summary summary) implements Event {}

    /** The snapshot that {@link Action.Store} asked for could not be written. The shell waits a moment before it says so. */
    record StoreFailed() implements Event {}

    /** For the first time in this run, the member has applied within a short time all that the leader had committed. */
    record CaughtUp() implements Event {}

    /** A linearizable query has reached its read index, or an outcome is needed, but the gate is closed. */
    record ReaderWaits() implements Event {}

    /** The leader has sent its {@link Agreement#note} with a read index, and this member has read the command that the note names. */
    record LeaderAnswered(Entry.Note note) implements Event {}

    /** The member needs a snapshot, a checkpoint or a backup. */
    record SnapshotDue() implements Event {}

    /** It is time for a routine comparison. */
    record ComparisonDue() implements Event {}

    /** A monotonic clock, which began at 0 with this run of the member, shows that many milliseconds. The shell says so several times a second. */
    record Tick(long now) implements Event {}

    /** A peer has performed {@link Action.RequestCopy}. */
    record CopyRequested(String peer, long atLeast) implements Event {}

    /** The running copy has fetched more rows than any difference in the heap has. The shell may repeat this event. */
    record CopyIsLarge() implements Event {}

    /**
     * The member has loaded a copy, including its further rounds.
     *
     * @param duration in milliseconds, without those rounds
     */
    record Copied(boolean large, long duration) implements Event {}

    /** The requested copy has failed or timed out. */
    record CopyFailed() implements Event {}

    /** The member returns to the state that it had set aside, as {@link Agreement#mayResume} allows. It applies the entries after that state. */
    record Resumed() implements Event {}

    /** A peer's report has arrived. */
    record Heard(Report report) implements Event {}

    /** A peer is unreachable or was removed. The shell repeats this event after every election. */
    record Silent(String peer) implements Event {}

    /** These members run, but make no progress or are still catching up. Unlike a silent peer, such a member may still be confirmed. */
    record Stalled(List<String> members) implements Event {}

    /** These are the voters. */
    record Voters(List<String> voters) implements Event {}

    /** These are the members that do not vote. */
    record Learners(List<String> learners) implements Event {}

    /** The earlier runs of this member have shown no command after that one; {@link Agreement#NEVER} if nothing proves a limit. */
    record ExposedEarlier(long command) implements Event {}

    /**
     * The disk has the promise of {@link Action.Withhold}, from this run or an earlier one. A member with an empty disk may have
     * forgotten a promise, so it begins with {@link Agreement#NEVER}.
     */
    record Promised(long command) implements Event {}

    /** This member leads in that term. */
    record Elected(long term) implements Event {}

    /** This member no longer leads. */
    record Deposed() implements Event {}

    /** This member is about to stop, or to be removed or demoted. With {@code false}, that has ended or was refused. */
    record Leaving(boolean leaving) implements Event {}

    /** The voter that {@link Action.HandOver} has named did not become the leader. */
    record HandOverFailed(String voter) implements Event {}

    /** An operator accepts what this member computes up to that entry, even where the log contradicts it. */
    record Trusted(long through) implements Event {}
}
