package io.raftify.replication.encoding.certain;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A place that holds a value: an argument, a result, a row or a field. Thread-safe. */
final class Position {

    static final Position UNKNOWN = new Position(false, () -> Rule.UNKNOWN);

    private final boolean acceptsNull;
    private final Supplier<Rule> source;

    /** Found at the first value, because a type can contain itself, and a large model is rarely used as a whole. */
    private volatile @Nullable Rule rule;

    Position(boolean acceptsNull, Supplier<Rule> source) {
        this.acceptsNull = acceptsNull;
        this.source = source;
    }

    boolean acceptsNull() {
        return acceptsNull;
    }

    Position withoutNull() {
        return new Position(false, source);
    }

    boolean accepts(@Nullable Object value, Walk walk) {
        if (value == null) {
            return acceptsNull;
        }
        Rule known = rule;
        if (known == null) {
            known = source.get();
            rule = known;
        }
        return known.accepts(value, walk);
    }
}
