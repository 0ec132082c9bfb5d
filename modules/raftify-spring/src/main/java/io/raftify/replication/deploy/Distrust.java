package io.raftify.replication.deploy;

/** After which runs of a command with a finding a follower compares its state before it answers a linearizable query. */
public enum Distrust {
    /** After the runs before the first match. This suits a clock reading, which is usually harmless. */
    UNTIL_TRIED,
    /** After all runs, while digests are cheap. This suits a random value, which may be used only in a rare branch. */
    ALWAYS
}
