package io.raftify.replication.agreement;

/** Something that the shell must do. An action that reads the state must take its view before the next entry is applied. */
public sealed interface Action {

    /** Append an entry in the current term, after all commands that were taken so far. The shell retries while the member leads. */
    record Append(Entry.Content content) implements Action {}

    /** Compute the digest of the current state, and answer with {@link Event.Captured}. */
    record Capture(long mark) implements Action {}

    /** Run the readers that wait. */
    record ServeReaders() implements Action {}

    /** Write the current state as a snapshot, and answer with {@link Event.Stored} or {@link Event.StoreFailed}. */
    record Store(Summary summary) implements Action {}

    /** Ask a peer for its state, and answer with {@link Event.Loaded} or {@link Event.CopyFailed}. The shell may pace its copies. */
    record RequestCopy(String peer, long atLeast) implements Action {}

    /** Send the current state to a peer. */
    record SendCopy(String peer, Summary summary) implements Action {}

    /** Tell a peer that its copy has failed, so that it asks another member at once. */
    record RefuseCopy(String peer) implements Action {}

    /** Return to the last state that this member had, and answer with {@link Event.Loaded} and {@link Event.Doubted}. */
    record Reload() implements Action {}

    /** Write to the disk that this member shows nothing more until a seal covers that command, and answer with {@link Event.Promised}. */
    record Withhold(long command) implements Action {}

    /** Transfer the leadership, or answer with {@link Event.HandOverFailed}. */
    record HandOver(String voter) implements Action {}

    /** Warn that this member continues with a state that nothing could confirm, so that answers since that entry may change. */
    record Warn(Report.Claim claim, long since) implements Action {}

    /** Warn that a result since that entry has differed from the one in the log, although all voters have the same state. */
    record WarnOfVariation(long since) implements Action {}
}
