package io.raftify.member.calls;

import org.jspecify.annotations.NullMarked;

/** The place of one command in a {@link PendingGate}. Its call and the leader's queue share it until both have released it. Thread-safe. */
@NullMarked
final class Place {

    private final PendingGate gate;
    private final int size;
    private int holders;

    Place(PendingGate gate, int size) {
        this.gate = gate;
        this.size = size;
    }

    PendingGate gate() {
        return gate;
    }

    int size() {
        return size;
    }

    /** Takes the place for its first holder. Returns false if the gate is full. */
    synchronized boolean take() {
        holders = gate.enter(size) ? 1 : 0;
        return holders > 0;
    }

    /** Adds a holder. Returns false if the place was released, and the gate has filled up since then. */
    synchronized boolean share() {
        if (holders == 0) {
            return take();
        }
        holders++;
        return true;
    }

    synchronized void release() {
        if (--holders == 0) {
            gate.leave(size);
        }
    }
}
