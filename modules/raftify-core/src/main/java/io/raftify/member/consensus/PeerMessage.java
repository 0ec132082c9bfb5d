package io.raftify.member.consensus;

/**
 * A request between the engines of two members, as far as {@link PeerRules} look at it.
 *
 * @param term of its sender; 0 if it has none
 * @param bringsCommands whether there are commands in it to be stored
 * @param bytes the size of its entries
 */
public record PeerMessage(Kind kind, long term, boolean bringsCommands, long bytes) {

    public PeerMessage(Kind kind, long term, boolean bringsCommands) {
        this(kind, term, bringsCommands, 0);
    }

    public enum Kind {
        /** Asks whether a vote would be given; promises nothing. */
        PRE_VOTE,
        VOTE,
        /** Also a heartbeat. */
        APPEND,
        INSTALL_SNAPSHOT,
        /** Asks for a part of a snapshot. */
        SNAPSHOT_PART,
        /** Tells a member to stand for election at once. */
        TAKE_OVER
    }

    public boolean seeksVote() {
        return kind == Kind.PRE_VOTE || kind == Kind.VOTE;
    }
}
