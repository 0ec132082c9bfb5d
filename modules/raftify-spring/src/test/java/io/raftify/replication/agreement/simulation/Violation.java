package io.raftify.replication.agreement.simulation;

/** A broken promise. Its message has no numbers, so that a shorter run with the same message counts as the same failure. */
final class Violation extends RuntimeException {

    private static final long serialVersionUID = 1;

    Violation(String message) {
        super(message);
    }

    static void unless(boolean condition, String message) {
        if (!condition) {
            throw new Violation(message);
        }
    }
}
