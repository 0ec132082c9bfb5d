package io.raftify.replication.undo;

import org.jspecify.annotations.NullMarked;

/** Runs code so near the end of the stack that only a given number of small calls would fit. */
@NullMarked
@SuppressWarnings("InfiniteRecursion")
final class Dive {

    private final Runnable code;
    private int room;
    private boolean completed;

    Dive(int room, Runnable code) {
        this.room = room;
        this.code = code;
    }

    /** Returns false if the code overflowed the stack. */
    boolean completes() {
        descend();
        return completed;
    }

    private void descend() {
        try {
            descend();
        } catch (StackOverflowError end) {
            // The calls now return one by one.
        }
        if (room-- == 0) {
            try {
                code.run();
                completed = true;
            } catch (StackOverflowError overflow) {
                completed = false;
            }
        }
    }
}
