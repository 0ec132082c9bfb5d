package io.raftify.replication.agreement.simulation;

/** One step of a run. A step that is impossible in the current situation does nothing, so any step can be left out when a run shrinks. */
record Step(Kind kind, int member, int argument) {

    /** The meaning of the argument is in {@link Cluster#perform}. */
    enum Kind {
        // Ordinary work, in any order and at any pace.
        ROUND,
        COMMAND,
        NOTE,
        REPLICATE,
        APPLY,
        HASH,
        WRITE,
        COPY,
        ANNOUNCE,
        HEAR,
        HAND_OVER,
        QUERY,
        RETRY,
        SNAPSHOT,
        CHECKPOINT,
        COMPACT,
        COMPARE,
        TRY_AGAIN,
        TIME_OUT,
        // What an operator does.
        STOP,
        START,
        REDEPLOY,
        TRANSFER,
        PROMOTE,
        DEMOTE,
        REMOVE,
        TRUST,
        // Faults.
        CRASH,
        RESTART,
        RESTART_ALL,
        STOP_ALL,
        LOSE_DISK,
        PARTITION,
        ELECT,
        FAIL_COPY,
        FAIL_WRITE,
        FAIL_COMMAND,
        CHANGE_INPUT,
        TAMPER
    }

    @Override
    public String toString() {
        return kind + "(n" + member + ", " + argument + ")";
    }
}
