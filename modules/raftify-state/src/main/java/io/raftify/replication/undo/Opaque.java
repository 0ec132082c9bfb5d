package io.raftify.replication.undo;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.types.ClassModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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

    /**
     * The stored form of an equal copy. The value's own form can hold views that follow its changes, but no command reaches the copy. Null
     * if the converter makes no equal copy, and then no snapshot can hold the value either.
     */
    private final @Nullable Object exactForm;

    /** Of the stored form if that is exact, and else of the value itself. Null if there is nothing mutable in it. */
    private final @Nullable Imprint imprint;

    private Opaque(Object value, @Nullable Object stored, @Nullable Object exactForm) {
        this.value = value;
        this.stored = stored;
        this.exactForm = exactForm;
        Object watched = exactForm != null ? stored : value;
        this.imprint = watched == null || Layout.isFrozen(watched) ? null : new Imprint(watched);
    }

    static Opaque ofConverted(Object value) {
        Object stored = null;
        Object exactForm = null;
        try {
            stored = storedFormOf(value);
            exactForm = ConvertedValues.formOfExactCopy(declaredClassOf(value), value, stored);
        } catch (Throwable ofTheConverter) {
            Failures.requireCausedByValue(ofTheConverter);
        }
        return new Opaque(value, stored, exactForm);
    }

    static Opaque ofUnreadable(Object container) {
        return new Opaque(container, null, null);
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

    /** The objects in the value that a rollback restores in place. */
    List<Object> sharedParts() {
        return SharedParts.of(stored, exactForm);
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
            return exactForm != null
                    && !(isSameForm(stored, storedFormOf(value), storedFormOf(value))
                            && ConvertedValues.formOfExactCopy(declaredClassOf(value), value, exactForm) != null);
        } catch (Throwable ofTheConverter) {
            Failures.requireShared(ofTheConverter);
            return true;
        }
    }

    /** False if the converter makes no equal copy, or returns one object for equal values. */
    boolean canBeReplaced() {
        try {
            return exactForm != null && ConvertedValues.fromStored(declaredClassOf(value), exactForm) != value;
        } catch (Throwable ofTheConverter) {
            Failures.requireShared(ofTheConverter);
            return false;
        }
    }

    /** The stored form from which an equal value can be made. */
    Object exactForm() {
        if (exactForm == null) {
            throw new IllegalStateException(
                    "The command has changed it, and no copy of it could be made. Its converter rejects it or loses a part of it.");
        }
        return exactForm;
    }

    /**
     * Whether two stored forms have equal values and the very same entities, in the same order.
     *
     * @param again the new form once more. What both new forms share is an object of the state, and the converter has made all else
     */
    static boolean isSameForm(@Nullable Object old, @Nullable Object now, @Nullable Object again) {
        if (old == now || old == null || now == null || again == null) {
            return old == now;
        } else if (old.getClass() != now.getClass() || now.getClass() != again.getClass() || now instanceof Enum) {
            return false;
        } else if (now == again && !Layout.isLeaf(now)) {
            return false;
        }
        List<@Nullable Object> olds = partsOf(old);
        if (olds == null) {
            return Objects.deepEquals(old, now);
        }
        List<@Nullable Object> nows = Objects.requireNonNull(partsOf(now));
        List<@Nullable Object> agains = Objects.requireNonNull(partsOf(again));
        return olds.size() == nows.size()
                && IntStream.range(0, olds.size()).allMatch(i -> isSameForm(olds.get(i), nows.get(i), agains.get(i)));
    }

    /** Null for a value of the JDK, and for an array of primitives. */
    static @Nullable List<@Nullable Object> partsOf(Object form) {
        Class<?> type = form.getClass();
        if (form instanceof Object[] || form instanceof Optional || Layout.isContainer(type)) {
            return Arrays.asList(new SavedContainer(form).parts());
        } else if (ClassModel.isJdk(type)) {
            return null;
        }
        List<@Nullable Object> parts = new ArrayList<>();
        ClassModel.of(type).stateFields().forEach(field -> parts.add(Layout.read(field, form)));
        return parts;
    }
}
