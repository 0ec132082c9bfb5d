package io.raftify.node;

/** What a member is in its current term. */
public enum Role {
    /** Created, not started yet, or closed. */
    STOPPED,
    FOLLOWER,
    /** Follows, but does not vote. */
    LEARNER,
    CANDIDATE,
    LEADER,
    /** Leads, but is handing over: takes no proposals. */
    TRANSFERRING,
    /** Was removed from the cluster: serves nothing, and can be stopped. */
    REMOVED,
    /** Stopped taking part after a failure; see {@link NodeStatus#failure()}. */
    FAILED
}
