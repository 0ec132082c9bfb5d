package io.raftify.replication.isolation;

import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one object referred to when it was read.
 *
 * @param ofState whether the object's class occurs in the replicated state
 * @param fields the field of each value; empty unless the kind is {@link Kind#FIELDS}
 */
public record Parts(Kind kind, boolean ofState, List<Field> fields, List<@Nullable Object> values) {

    /** What the values are. */
    public enum Kind {
        /** The fields of an object, without the transient and the derived ones. */
        FIELDS,
        /** The elements of a collection. */
        ELEMENTS,
        /** The keys and values of a map, which alternate. */
        ENTRIES,
        /** The content of an array, or of a holder such as an {@code Optional}. */
        POSITIONS,
        /** One clone of an object that is compared as a whole, such as a large array of bytes. */
        CLONE
    }
}
