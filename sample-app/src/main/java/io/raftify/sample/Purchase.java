package io.raftify.sample;

import org.jspecify.annotations.NullMarked;

/** The result of an order for any seat. A full house is an ordinary outcome, so it is a result and not an exception. */
@NullMarked
sealed interface Purchase {

    record Sold(Sale sale) implements Purchase {}

    /** No seat is free, but those that are only {@code held} may become free again. */
    record SoldOut(int held) implements Purchase {}
}
