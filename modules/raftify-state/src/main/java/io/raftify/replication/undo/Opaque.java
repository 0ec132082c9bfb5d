package io.raftify.replication.undo;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.types.ClassModel;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An object that cannot be restored in place: a converted value, or a container that fails when it is read. If a command has changed a
 * converted value, a new one is made from its old stored form.
 */
@SuppressWarnings("ReferenceEquality")
final class Opaque {

    private final Object value;

    /** Null if the converter rejects the value, or if it has none. */
    private final @Nullable Object stored;

    /** Whether the stored form restores an equal value. If not, no snapshot can hold the value either. */
    private final boolean exact;

    /** Of the stored form if that is exact, and else of the value itself. Null if there is nothing mutable in it. */
    private final @Nullable Imprint imprint;

    private Opaque(Object value, @Nullable Object stored, boolean exact) {
        this.value = value;
        this.stored = stored;
        this.exact = exact;
        Object watched = exact ? stored : value;
        this.imprint = watched == null || Layout.isFrozen(watched) ? null : new Imprint(watched);
    }

    static Opaque ofConverted(Object value) {
        Object stored = null;
        boolean exact = false;
        try {
            stored = storedFormOf(value);
            exact = ConvertedValues.restoresExactly(declaredClassOf(value), value, stored);
        } catch (Throwable ofTheConverter) {
            Failures.requireCausedByValue(ofTheConverter);
        }
        return new Opaque(value, stored, exact);
    }

    static Opaque ofUnreadable(Object container) {
        return new Opaque(container, null, false);
    }

    static Class<?> declaredClassOf(Object converted) {
        return Objects.requireNonNull(ConvertedValues.convertedClassOf(converted));
    }

    static Object storedFormOf(Object converted) {
        return ConvertedValues.toStored(declaredClassOf(converted), converted);
    }

    Object value() {
        return value;
    }

    @Nullable Object storedForm() {
        return stored;
    }

    /**
     * Must be asked before anything is restored, because the stored form can share parts with the value. A changed entity inside counts
     * too, because the value may have kept its hash.
     */
    boolean hasChanged() {
        if (imprint != null && !imprint.isUnchanged()) {
            return true;
        }
        try {
            return exact && !isSameForm(stored, storedFormOf(value));
        } catch (Throwable ofTheConverter) {
            Failures.requireShared(ofTheConverter);
            return true;
        }
    }

    /** The stored form from which an equal value can be made. */
    Object exactForm() {
        if (!exact || stored == null) {
            throw new IllegalStateException(
                    "The command has changed it, and no copy of it could be made. Its converter rejects it or loses a part of it.");
        }
        return stored;
    }

    /** Whether two stored forms have equal values and the very same entities, in the same order. A doubt costs only a copy. */
    private static boolean isSameForm(@Nullable Object one, @Nullable Object other) {
        if (one == other || one == null || other == null || one.getClass() != other.getClass()) {
            return one == other;
        }
        Class<?> type = one.getClass();
        if (type.isRecord()) {
            return ClassModel.of(type).components().stream()
                    .allMatch(field -> isSameForm(Layout.read(field, one), Layout.read(field, other)));
        } else if (!ClassModel.isJdk(type) && !type.isArray()) {
            return false;
        } else if (!(one instanceof Object[] || one instanceof Optional || Layout.isContainer(type))) {
            return Objects.deepEquals(one, other);
        }
        @Nullable Object[] these = new SavedContainer(one).parts();
        @Nullable Object[] those = new SavedContainer(other).parts();
        return these.length == those.length && IntStream.range(0, these.length).allMatch(i -> isSameForm(these[i], those[i]));
    }
}
