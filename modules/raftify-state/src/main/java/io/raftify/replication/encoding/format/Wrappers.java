package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.schema.KotlinChanges;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Kind;
import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A <em>wrapper</em> is a record or class whose only field holds a plain value or another wrapper, such as {@code Money(int cents)}.
 * Data that was stored as a wrapper can be read as its content, and the reverse.
 *
 * @since 0.1.0
 */
@NullMarked
public final class Wrappers {

    private static final TypeFold<Boolean> HOLDS_OBJECT = TypeFold.anyOrCycle(
            type -> hasOneValue(type) ? type.partTypes() : List.of(), type -> !hasOneValue(type) && !isPlain(type));

    private Wrappers() {}

    /** Kotlin's value classes do not count, because {@link KotlinValues} reads them. */
    public static boolean isWrapper(ValueType type) {
        return type.isObject() && !HOLDS_OBJECT.apply(type);
    }

    /** Whether values of the type are never serialized with names, so that a stored object can only be a wrapper of one. */
    public static boolean isPlain(ValueType type) {
        return switch (type.kind()) {
            case SCALAR, ENUM, ARRAY, COLLECTION -> true;
            case OPTIONAL -> isPlain(type.content());
            default -> false;
        };
    }

    /** Whether a stored name can be that of a wrapper's field. The name of a converter, a number or an enum constant cannot. */
    public static boolean isFieldName(String name) {
        return !name.isEmpty()
                && Character.isJavaIdentifierStart(name.charAt(0))
                && !Character.isUpperCase(name.charAt(0))
                && name.indexOf(':') < 0;
    }

    private static boolean hasOneValue(ValueType type) {
        return (type.kind() == Kind.RECORD || type.kind() == Kind.CLASS)
                && type.parts().size() == 1
                && type.treeParts().size() == 1
                && !KotlinTypes.isValueClass(type.raw());
    }

    /**
     * Creates a wrapper as heap state is restored: a record by its constructor, and a class by setting its field.
     *
     * @throws UnfitValueException if the constructor rejects or changes the content
     */
    public static Object wrap(ValueType type, Object content) {
        ClassModel model = ClassModel.of(type.raw());
        Field field = model.stateFields().get(0);
        KotlinChanges.check(field, content);
        Object wrapper;
        try {
            wrapper = type.kind() == Kind.RECORD
                    ? model.construct(content)
                    : model.constructor() != null ? model.construct() : model.newInstance();
        } catch (ReflectiveOperationException rejected) {
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(rejected);
            ValueChecks.rethrowIfOfThisMember(cause);
            throw new UnfitValueException("the constructor of " + type + " rejects a stored value with "
                    + cause.getClass().getName() + "; let it accept the stored values");
        }
        if (type.kind() == Kind.CLASS) {
            ClassModel.setField(field, wrapper, content);
        }
        requireContent(wrapper, content);
        return wrapper;
    }

    /** Rejects a new wrapper that does not hold the stored value, which a rollback could then not restore. */
    public static void requireContent(Object wrapper, @Nullable Object stored) {
        if (ValueChecks.differenceBetween(stored, contentOf(wrapper)) != null) {
            throw new UnfitValueException("the constructor of "
                    + wrapper.getClass().getName() + " changes a stored value; move that step to a factory method");
        }
    }

    static @Nullable Object contentOf(Object wrapper) {
        return ReflectionUtils.getField(
                ClassModel.of(wrapper.getClass()).stateFields().get(0), wrapper);
    }
}
