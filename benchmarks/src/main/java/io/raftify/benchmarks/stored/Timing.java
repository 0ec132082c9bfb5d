package io.raftify.benchmarks.stored;

import java.io.Serializable;

/** How long an operation took for how many entries. */
record Timing(long entries, long nanos) implements Serializable {

    static Timing since(long started, long entries) {
        return new Timing(entries, System.nanoTime() - started);
    }

    /** A figure counts only if the operation did all its work. */
    static void requireEqual(String subject, long expected, long actual) {
        if (actual != expected) {
            throw new IllegalStateException("%s is %,d instead of %,d.".formatted(subject, actual, expected));
        }
    }
}
