package io.raftify.replication.undo;

/**
 * Tells the failures of the application's code, which all members share, from those of this member.
 *
 * @since 0.1.0
 */
public final class Failures {

    private Failures() {}

    /** Throws the failure again if another member might not have it. */
    public static void requireShared(Throwable failure) {
        if (failure instanceof LinkageError error) {
            throw error;
        }
        if (failure instanceof VirtualMachineError error && !(failure instanceof StackOverflowError)) {
            throw error;
        }
    }

    /** Like {@link #requireShared}. It also throws if the stack has overflowed because the running command had nearly filled it. */
    static void requireCausedByValue(Throwable failure) {
        requireShared(failure);
        if (failure instanceof StackOverflowError) {
            Headroom.requireMuch();
        }
    }
}
