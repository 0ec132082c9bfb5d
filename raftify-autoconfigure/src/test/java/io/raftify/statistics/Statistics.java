package io.raftify.statistics;

import org.jspecify.annotations.NullMarked;

/** A counter outside the package of the bean that uses it, and outside the replicated state. */
@NullMarked
public class Statistics {

    private int calls;

    public int count() {
        return ++calls;
    }
}
