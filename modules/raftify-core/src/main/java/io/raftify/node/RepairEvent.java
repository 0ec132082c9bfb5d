package io.raftify.node;

/**
 * A step of this member's repair. Spring Boot applications receive it as an application event.
 *
 * @param automatic false if an operator requested the repair
 * @param cause the damage or divergence that was found
 * @param detail where the evidence is, or why the repair is blocked or has failed
 */
public record RepairEvent(Stage stage, boolean automatic, String cause, String detail) {

    /** How far a repair has come. */
    public enum Stage {
        /** A precondition does not hold. */
        BLOCKED,
        /** The files were moved aside, and the member is rejoining. */
        STARTED,
        /** The member has caught up. */
        COMPLETED,
        /** The member failed, parked or diverged before it had caught up. */
        FAILED
    }
}
