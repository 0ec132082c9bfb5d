package io.raftify.replication.agreement.simulation;

/** A fault that a member keeps until the end of a run. */
enum Sickness {
    NONE,
    /** Every snapshot fails. */
    CANNOT_STORE,
    /** The member stores the log and sends its last report, but applies nothing, as during a long query. */
    STUCK,
    /** The disk is almost full, so the member neither stores a snapshot nor leads. */
    FULL,
    /** The member refuses to lead, and does everything else. */
    CANNOT_LEAD,
    /** The member's digest of every state is wrong. */
    WRONG_DIGEST;

    boolean canLead() {
        return this == NONE || this == CANNOT_STORE || this == WRONG_DIGEST;
    }

    boolean canStore() {
        return this != CANNOT_STORE && this != FULL;
    }
}
