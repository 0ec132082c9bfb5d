package io.raftify.benchmarks.harness;

import java.io.Serializable;

/** How long an operation took for how many entries. */
public record Timing(long entries, long nanos) implements Serializable {

    public static Timing since(long started, long entries) {
        return new Timing(entries, System.nanoTime() - started);
    }

    /** A figure counts only if the operation did all its work. */
    public static void requireEqual(String subject, long expected, long actual) {
        if (actual != expected) {
            throw new IllegalStateException("%s is %,d instead of %,d.".formatted(subject, actual, expected));
        }
    }
}
