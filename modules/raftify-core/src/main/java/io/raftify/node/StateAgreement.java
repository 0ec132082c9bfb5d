package io.raftify.node;

/**
 * What a state machine knows about how its state compares with that of the other members.
 *
 * @param detail what differs; empty if nothing does
 */
public record StateAgreement(Kind kind, String detail) {

    public static final StateAgreement NO_DIFFERENCE = new StateAgreement(Kind.NO_DIFFERENCE, "");

    /** What the comparison means for a {@linkplain RaftNode#repair repair}. */
    public enum Kind {
        /** Other members may be repaired from this state. */
        NO_DIFFERENCE,
        /** Members differ, and no majority has decided yet. No member is repaired. */
        UNDECIDED,
        /** A majority that runs the same code has another state. This member may be repaired automatically. */
        DIVERGED,
        /** This state is rejected, but it may be the intended one. This member is repaired only on request. */
        NEEDS_OPERATOR
    }
}
