package io.raftify.replication.lost;

import io.raftify.replication.encoding.Differences;
import io.raftify.replication.isolation.Parts;
import io.raftify.replication.isolation.PartsReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Compares the value that a field or an element had with the value that it has now. */
final class Values {

    private static final int MAX_COMPARED = 1000;

    private Values() {}

    /** Whether the value is immutable, and its text identifies it. */
    static boolean isScalar(@Nullable Object value) {
        return value == null
                || value instanceof String
                || ClassUtils.isPrimitiveWrapper(value.getClass())
                || value instanceof Enum<?>
                || value instanceof BigDecimal
                || value instanceof BigInteger
                || value instanceof UUID
                || value instanceof TemporalAccessor
                || value instanceof TemporalAmount;
    }

    /** A key that compares a scalar by value, and any other object by identity. */
    static Object key(@Nullable Object value) {
        return value != null && isScalar(value) ? value : new Identity(value);
    }

    static boolean isEmptyContainer(@Nullable Object value) {
        return (value instanceof Collection<?> elements && elements.isEmpty())
                || (value instanceof Map<?, ?> map && map.isEmpty());
    }

    /** Compares without looking into an object. */
    static boolean areIdentical(@Nullable Object before, @Nullable Object after) {
        return key(before).equals(key(after));
    }

    /** The order of a collection does not count. */
    static boolean areSame(@Nullable Object before, @Nullable Object after, PartsReader reader) {
        if (areIdentical(before, after)) {
            return true;
        }
        if (before == null || after == null || isScalar(before)) {
            return false;
        }
        Parts parts = reader.read(before);
        if (parts == null
                || parts.kind() == Parts.Kind.CLONE
                || before.getClass().isArray()) {
            return Objects.deepEquals(before, after);
        }
        return isSmallTree(before, reader) && Differences.onlyInOrder(before, after);
    }

    /** {@link Differences} follows every path, which can take exponential time in a graph. */
    private static boolean isSmallTree(Object root, PartsReader reader) {
        List<@Nullable Object> found = new ArrayList<>();
        found.add(root);
        for (int i = 0; i < found.size() && found.size() <= MAX_COMPARED; i++) {
            Object value = found.get(i);
            Parts parts = value == null ? null : reader.read(value);
            if (parts != null) {
                found.addAll(parts.values());
            }
        }
        return found.size() <= MAX_COMPARED;
    }
}
