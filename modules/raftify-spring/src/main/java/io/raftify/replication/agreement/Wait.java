package io.raftify.replication.agreement;

/** What the cluster waits for. Only {@link #NOTHING} and {@link #VOTES} let the leader take commands. */
public enum Wait {
    NOTHING("The cluster waits for nothing"),
    VOTES("The states of the voters differ, and the missing votes could outvote the leader. Start the missing voters"),
    LEADER("The cluster waits for a leader that has applied the entries of its predecessors"),
    REPORTS("The leader cannot take commands itself, and waits to hear which voter can"),
    HAND_OVER("The leader hands over to a voter that can continue"),
    SEAL("Commands wait until the members have compared their states"),
    SNAPSHOT("Commands wait until the leader has written a snapshot"),
    DEPARTURE("A member is about to leave, and commands wait until another voter continues"),
    SWITCH("The switch to another build waits until a quorum of the voters has stored the state"),
    DECIDING_BUILD("No running voter has the deciding build. Start a voter with that build, which loses nothing."
            + " If that is impossible, choose a state with 'raftify trust', which can change answers"),
    STATE(
            "No voter with the deciding build has the state from which callers were answered. Start the missing voters, or restore the"
                    + " earlier settings, which loses nothing. If that is impossible, choose a state with 'raftify trust', which can change"
                    + " answers");

    private final String clause;

    Wait(String clause) {
        this.clause = clause;
    }

    /** The {@link #message} without its final period, for the end of another message. */
    public String clause() {
        return clause;
    }

    /** The text for the status, the console and rejected calls. */
    public String message() {
        return clause + ".";
    }
}
