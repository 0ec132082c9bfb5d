package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Agreement.NEVER;

/** What a member has shown, and what it has promised not to show before a seal. See {@link MemberPromise}. */
final class Promises {

    /** The last command of a state that has passed the gate in this run, or that the member has loaded. */
    private long shown;

    /** See {@link Event.ExposedEarlier}. */
    private long exposedEarlier = NEVER;

    /** Nothing more passes the gate until a seal covers this command. */
    private long withheld;

    /** The value of {@link #withheld} on the disk. */
    private long promised;

    void show(long command) {
        shown = Math.max(shown, command);
    }

    void exposedEarlier(long command) {
        exposedEarlier = command;
    }

    /** The last command that may have left the member, in this run or an earlier one. */
    long exposed(long lastCommand) {
        return Math.min(lastCommand, Math.max(exposedEarlier, shown));
    }

    /** The last command that the promise lets out. */
    long limit(long sealedMark) {
        long known = Math.max(shown, sealedMark);
        return withheld > known ? known : NEVER;
    }

    long withheld() {
        return withheld;
    }

    /** The promise binds this run at once, but peers learn of it only when it is {@link #written}. */
    Action withhold(long command) {
        withheld = command;
        return new Action.Withhold(command);
    }

    void written(long command) {
        promised = command;
        withheld = Math.max(withheld, promised);
    }

    boolean isUnwritten() {
        return promised < withheld;
    }

    /** Whether the disk has a promise for that command. */
    boolean covers(long command) {
        return promised != 0 && promised >= command;
    }

    /** Whether the member may have lost a promise with its disk. */
    boolean mayHaveForgotten() {
        return withheld == NEVER;
    }

    /** Replaces the promise that may be forgotten by one that ends at that seal. */
    Action limitForgotten(long sealedMark) {
        promised = sealedMark;
        return withhold(sealedMark);
    }
}
