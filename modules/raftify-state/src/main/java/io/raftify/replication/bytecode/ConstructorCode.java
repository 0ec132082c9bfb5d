package io.raftify.replication.bytecode;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Proves from its class file that a constructor keeps the values that a reader gives it. The proof is for a copy of an existing object:
 * each argument equals the value of a field of that object, but is not the same object.
 *
 * @since 0.1.0
 */
public final class ConstructorCode {

    /** What must be true of an argument for the proof to hold. A collection must also be free of null in each case. */
    public enum Condition {
        NONE,
        NOT_NULL,
        /** The constructor has asked whether this collection is empty, so it must not have changed since. */
        IMMUTABLE_AND_NOT_EMPTY
    }

    private ConstructorCode() {}

    /**
     * The condition for each argument under which the constructor returns, assigns that argument to its field, and has no other effect
     * than to give other fields a first value.
     *
     * @param fields the field of each parameter
     * @return null if that cannot be shown
     */
    public static @Nullable List<Condition> conditionsOf(Constructor<?> constructor, List<Field> fields) {
        List<Condition> conditions = prove(constructor, fields, ConstructorPaths.Tests.FOR_NULL);
        if (conditions != null || !constructor.getDeclaringClass().isRecord()) {
            return conditions;
        }
        // Every record has passed the tests of its constructor once. A snapshot restores other objects without their
        // constructor.
        return prove(constructor, fields, ConstructorPaths.Tests.BY_VALUE);
    }

    private static @Nullable List<Condition> prove(
            Constructor<?> constructor, List<Field> fields, ConstructorPaths.Tests allowed) {
        try {
            return ConstructorPaths.followAll(constructor, fields, allowed);
        } catch (UnknownReachException notShown) {
            return null;
        }
    }
}
