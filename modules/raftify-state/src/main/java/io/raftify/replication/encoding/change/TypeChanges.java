package io.raftify.replication.encoding.change;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.encoding.format.Wrappers;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.JsonNode;

/** Reads and compares the values that another version of their type has written. */
@NullMarked
public final class TypeChanges {

    private final CborFormat strict;
    private final ResolvableType type;
    private final Defaults defaults;

    /** Prepares to read the results or events of one type, with a format {@linkplain CborFormat#withoutCoercions without coercions}. */
    public TypeChanges(CborFormat strict, ResolvableType type) {
        this.strict = strict;
        this.type = type;
        this.defaults = new Defaults(type);
    }

    /**
     * Reads a result or an event. Thread-safe.
     *
     * @param form the hash of the writer's form; 0 if it is unknown
     * @throws UnfitValueException if the type does not hold the whole value
     */
    public @Nullable Object readWhole(byte[] stored, long form) {
        return SameValue.read(strict, stored, form, type, defaults);
    }

    /** The empty values in state of these types that would come back as a default, as {@link UnknownFields} names them. */
    public static Set<String> replacedValues(List<ValueType> types) {
        return Defaults.replacedValues(types);
    }

    /** Gives each field that was not written its Kotlin default; false if one of them has no usable default. */
    public static boolean setKotlinDefaults(Object into, List<Field> fields, Set<String> written) {
        return Defaults.setKotlinDefaults(into, fields, written);
    }

    /** Whether a value that was read and written again still has all that was stored. */
    public static boolean isWhole(JsonNode stored, JsonNode writtenAgain) {
        return SameValue.holds(stored, writtenAgain);
    }

    /** Gives stored arguments the wrappers of these types. See {@link Rewrapping#ofArguments}. */
    public static byte[] rewrapArguments(
            CborFormat format, byte[] stored, List<ValueType> types, IntPredicate isTree, long form) {
        return Rewrapping.ofArguments(format, stored, types, isTree, form);
    }

    /** Whether an object that is stored in the place of this type can only be a wrapper of its value. */
    public static boolean isPlain(ValueType type) {
        return Wrappers.isPlain(type);
    }
}
