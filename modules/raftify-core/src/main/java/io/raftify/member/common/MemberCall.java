package io.raftify.member.common;

/** The calls between members that are not their engines', by the numbers that stand for them on the wire; never used twice. */
public final class MemberCall {

    /** An entry on its way to the leader. */
    public static final int PROPOSE = 20;

    /** Says who asks, and asks a member to describe itself. */
    public static final int REPORT = 21;

    /** Asks the leader for an index to read at, confirmed by a quorum. */
    public static final int READ = 22;

    /** The same, for which the leader's lease is enough. */
    public static final int READ_BY_LEASE = 23;

    /** Asks the leader to add or remove a member. */
    public static final int CHANGE = 24;

    /** Asks whether the caller may replace its data. */
    public static final int REPAIR = 30;

    /** Asks whether the receiver needs the state of the caller, which an operator has chosen. */
    public static final int TRUST_ASK = 31;

    /** Begins the transfer of the caller's snapshot. */
    public static final int TRUST_BEGIN = 32;

    /** The next bytes of a file of that snapshot. */
    public static final int TRUST_PART = 33;

    /** The snapshot is complete, and is to replace the receiver's state. */
    public static final int TRUST_END = 34;

    /** Asks the receiver to compact its data directory, or how far that has come. */
    public static final int COMPACT = 40;

    /** A step of a conversation with a standby. */
    public static final int STANDBY = 50;

    /** Tells how far the caller has come with its work, and asks the same of the receiver. */
    public static final int PULSE = 60;

    private MemberCall() {}
}
