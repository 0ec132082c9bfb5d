package io.raftify.replication.encoding.certain;

import io.raftify.replication.encoding.JacksonTypes;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.types.ValueType;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/**
 * Walks a value together with its declared type, and answers "exact" or "unknown". For an exact value, reading it back and comparing it
 * would neither refuse it nor warn. So members that take this shortcut and members that do not always agree. The answer does not depend
 * on earlier values. Thread-safe.
 *
 * @since 0.1.0
 */
public final class CertainValues {

    private final CborFormat format;
    private final Rules rules;

    /** Creates the checks for values that this format reads. */
    public CertainValues(CborFormat format) {
        this.format = format;
        this.rules = new Rules(format);
    }

    /** The test for values of one type, which is true for "exact". Ask it only about a value that was serialized without an error. */
    public Predicate<@Nullable Object> testFor(ResolvableType type) {
        SingletonSupplier<Position> root = SingletonSupplier.of(() -> rootOf(type));
        return value -> root.obtain().accepts(value, new Walk());
    }

    private Position rootOf(ResolvableType type) {
        ValueType model = ValueType.of(type);
        return format.supports(model) && !CborFormat.hasCompositeKeys(model)
                ? rules.positionOf(JacksonTypes.of(type, format.mapper().getTypeFactory()))
                : Position.UNKNOWN;
    }
}
