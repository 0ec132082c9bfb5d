package io.raftify.replication.encoding.exact;

import io.raftify.replication.encoding.containers.Comparators;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedList;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.CollectionFactory;

/** Creates what stands in for a converted value in its own stored form: an object of the class that the form declares there. */
@NullMarked
final class PlainCopies {

    /** The natural order in the JDK, Kotlin, Guava, Spring and Apache Commons. */
    private static final Set<String> NATURAL_ORDERS =
            Set.of("NaturalOrderComparator", "NaturalOrdering", "ComparableComparator");

    private PlainCopies() {}

    /** A stored form holds no comparator, so another order would be lost. */
    static boolean hasOwnOrder(Object container) {
        Comparator<?> order = Comparators.of(container);
        return order != null && !NATURAL_ORDERS.contains(order.getClass().getSimpleName());
    }

    static Map<@Nullable Object, @Nullable Object> emptyMap(ValueType type) {
        return type.raw() == ConcurrentMap.class
                ? new ConcurrentHashMap<>()
                : CollectionFactory.createMap(
                        type.raw(), type.parts().get(0).type().raw(), 0);
    }

    @SuppressWarnings("JdkObsolete") // Unlike ArrayDeque, it accepts null.
    static Collection<@Nullable Object> emptyCollection(ValueType type) {
        return type.raw().isInterface() && Queue.class.isAssignableFrom(type.raw())
                ? new LinkedList<>()
                : CollectionFactory.createCollection(type.raw(), type.content().raw(), 0);
    }

    /** An object of exactly this class, with the same fields. */
    static Object withFieldsOf(Object original, Class<?> type) throws IllegalAccessException {
        ClassModel model = ClassModel.of(type);
        Object copy = model.newInstance();
        for (Field field : model.stateFields()) {
            ClassModel.setField(field, copy, field.get(original));
        }
        return copy;
    }
}
