package io.raftify.replication.agreement;

/** What a member knows about its own state. In every standing it stores the log, votes in elections and forwards calls. */
public enum Standing {
    /** As far as the log tells, this is the state that counts. */
    CONFIRMED,
    /** The state may be right, but only a seal can show that. The member keeps applying commands. */
    UNCONFIRMED,
    /** The state is wrong. The member passes over commands until it has copied the state of a peer. */
    COPYING,
    /** This build cannot read the state. The member passes over commands, and sends queries to the leader. */
    FORWARDING
}
