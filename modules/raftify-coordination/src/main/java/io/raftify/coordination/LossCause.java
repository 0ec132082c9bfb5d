package io.raftify.coordination;

/** Why a holder lost its lock. The names in lower case are values of a meter's tag. */
enum LossCause {
    EXPIRED("its lease ran out, or an operator released it", "Check that this instance reaches a quorum"),
    MAX_HOLD_TIME("it reached its maximum hold time", "Release it in a finally block, or allow more time"),
    THREAD_ENDED("its thread ended without unlocking it", "Unlock it in a finally block"),
    SHUTDOWN("the application has shut down", "Let its work finish before the application stops");

    private final String description;
    private final String action;

    LossCause(String description, String action) {
        this.description = description;
        this.action = action;
    }

    String description() {
        return description;
    }

    String action() {
        return action;
    }
}
