package io.raftify.replication.lost;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.isolation.PlainContainers;
import io.raftify.replication.types.ClassModel;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Compares the value that a field or an element had with the value that it has now. */
final class Values {

    private Values() {}

    /** Whether the value is immutable, and its text identifies it. */
    static boolean isScalar(@Nullable Object value) {
        return value == null
                || value instanceof String
                || ClassUtils.isPrimitiveWrapper(value.getClass())
                || value instanceof Enum<?>
                || value instanceof UUID
                || (isNumberOrTime(value) && isValueClass(value.getClass()));
    }

    private static boolean isNumberOrTime(Object value) {
        return value instanceof BigDecimal
                || value instanceof BigInteger
                || value instanceof TemporalAccessor
                || value instanceof TemporalAmount;
    }

    /** The methods of any other class may change or load its object. */
    private static boolean isValueClass(Class<?> type) {
        return ClassModel.isJdk(type) || ConvertedValues.hasConverter(type);
    }

    /** Asks only a number that is known to load nothing. */
    static boolean isZero(@Nullable Object value) {
        return value instanceof Number number && isValueClass(value.getClass()) && number.doubleValue() == 0;
    }

    /** A key that compares a scalar by value, and any other object by identity. */
    static Object key(@Nullable Object value) {
        return value != null && isScalar(value) ? value : new Identity(value);
    }

    /** Asks only a plain container, because any other may load its elements. */
    static boolean isEmptyContainer(@Nullable Object value) {
        return value != null
                && PlainContainers.isPlain(value)
                && PlainContainers.contents(value, 1).isEmpty();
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
        return ContentKeys.areEqual(before, after, reader);
    }
}
