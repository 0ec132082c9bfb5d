package io.raftify.replication.encoding.change;

import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.Wrappers;
import io.raftify.replication.types.ValueType;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.JsonNode;

/** Reads and compares the arguments, results and events that another version of their type has written. */
@NullMarked
public final class TypeChanges {

    private TypeChanges() {}

    /** Reads a result or an event. See {@link SameValue#read}. */
    public static @Nullable Object readWhole(
            CborFormat strict, byte[] stored, long form, ResolvableType type, Defaults defaults) {
        return SameValue.read(strict, stored, form, type, defaults);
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
