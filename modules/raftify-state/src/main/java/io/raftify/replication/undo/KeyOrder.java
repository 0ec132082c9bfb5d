package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.types.ClassModel;
import java.lang.invoke.SerializedLambda;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether a comparator can depend on the state. */
final class KeyOrder {

    private KeyOrder() {}

    /** True for the natural order, and for a comparator that holds nothing but functions without fields. */
    static boolean readsOnlyKeys(@Nullable Comparator<?> comparator) {
        if (comparator == null || hasNoFields(comparator)) {
            return true;
        }
        List<Object> parts = Contents.behind(comparator, KeyOrder::combinesFunctions);
        return !parts.isEmpty() && parts.stream().allMatch(KeyOrder::hasNoFields);
    }

    /** The JDK's comparators are serializable lambdas, whose serial form has texts and an array of the captured values. */
    private static boolean combinesFunctions(Object part) {
        return part instanceof String
                || part instanceof Object[]
                || part instanceof SerializedLambda
                || (part instanceof Comparator && ClassModel.isJdk(part.getClass()));
    }

    private static boolean hasNoFields(Object function) {
        return ClassModel.of(function.getClass()).instanceFields().stream()
                .allMatch(field -> field.getDeclaringClass() == Enum.class);
    }
}
