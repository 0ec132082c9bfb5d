package io.raftify.member;

/** The calls between members that are not their engines', by the numbers that stand for them on the wire; never used twice. */
final class MemberCall {

    /** An entry on its way to the leader. */
    static final int PROPOSE = 20;

    /** Says who asks, and asks a member to describe itself. */
    static final int REPORT = 21;

    /** Asks the leader for an index to read at, confirmed by a quorum. */
    static final int READ = 22;

    /** The same, for which the leader's lease is enough. */
    static final int READ_BY_LEASE = 23;

    /** Asks the leader to add or remove a member. */
    static final int CHANGE = 24;

    /** Asks whether the caller may replace its data. */
    static final int REPAIR = 30;

    /** Asks whether the receiver needs the state of the caller, which an operator has chosen. */
    static final int TRUST_ASK = 31;

    /** Begins the transfer of the caller's snapshot. */
    static final int TRUST_BEGIN = 32;

    /** The next bytes of a file of that snapshot. */
    static final int TRUST_PART = 33;

    /** The snapshot is complete, and is to replace the receiver's state. */
    static final int TRUST_END = 34;

    private MemberCall() {}
}
