package io.raftify.replication.deploy;

/**
 * Knows the last command that has left the member, and can keep all later ones inside. Unlike the gate, it closes while the apply thread
 * is stuck. Thread-safe, and never blocks.
 */
final class Fence {

    private volatile long shown;
    private volatile boolean closed;

    /** The last command of which anything may have left the member. */
    long shown() {
        return shown;
    }

    boolean allows(long command) {
        return command <= shown || !closed;
    }

    /** The same, for a caller that then lets that command out. */
    boolean pass(long command) {
        return command <= shown || raise(command);
    }

    private synchronized boolean raise(long command) {
        if (!closed) {
            shown = Math.max(shown, command);
        }
        return command <= shown;
    }

    /** The state was replaced by one that ends with that command. Its writer may have shown all of it. */
    synchronized void replaced(long command) {
        shown = command;
    }

    /** Returns false, and stays open, if that is no longer the last command shown. */
    synchronized boolean closeAfter(long command) {
        if (shown != command) {
            return false;
        }
        closed = true;
        return true;
    }

    void open() {
        closed = false;
    }
}
