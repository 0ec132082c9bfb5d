package io.raftify.replication.agreement;

/** Stops a member whose rules have reached a state that should be impossible. */
final class Invariants {

    private Invariants() {}

    static void require(boolean condition, String invariant) {
        if (!condition) {
            throw new IllegalStateException("This invariant is broken: " + invariant + ".");
        }
    }
}
