package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.undo.Layout.Form;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares parts of the state so that all members get the same answer. A snapshot keeps the identity of mutable objects, but neither that
 * of immutable values nor the order of a hash table.
 */
@SuppressWarnings("ReferenceEquality")
final class SameValues {

    private SameValues() {}

    /** Whether they are one mutable object, or immutable values with the same parts. An application's {@code equals} may ignore a part. */
    static boolean areSame(@Nullable Object one, @Nullable Object other) {
        if (one == null || other == null || Tracked.target(one) == Tracked.target(other)) {
            return Tracked.targetOrNull(one) == Tracked.targetOrNull(other);
        } else if (areUnmodifiableAlike(one, other)) {
            return holds(other, Contents.of(one)) || holds(one, Contents.of(other));
        } else if (one.getClass() != other.getClass() || one instanceof Enum) {
            return false;
        }
        Layout layout = Layout.of(one.getClass());
        if (layout.form == Form.CONVERTED) {
            return Opaque.isSameForm(Opaque.storedFormOf(one), Opaque.storedFormOf(other), Opaque.storedFormOf(other));
        } else if (one instanceof Optional<?> optional) {
            return areSame(optional.orElse(null), ((Optional<?>) other).orElse(null));
        } else if (layout.form == Form.LEAF && ClassModel.isJdk(layout.type)) {
            return one.equals(other);
        }
        return (layout.form == Form.RECORD || Layout.isFrozen(one))
                && ClassModel.of(layout.type).stateFields().stream()
                        .allMatch(field -> areSame(Layout.read(field, one), Layout.read(field, other)));
    }

    /** A snapshot may restore an unmodifiable collection as another class, which may have an order where the original had none. */
    private static boolean areUnmodifiableAlike(Object one, Object other) {
        return isUnmodifiable(one)
                && isUnmodifiable(other)
                && ContainerKind.apartFromComparator(one) == ContainerKind.apartFromComparator(other);
    }

    private static boolean isUnmodifiable(Object value) {
        return Layout.isContainer(value.getClass())
                && Layout.of(value.getClass()).form == Form.CONTAINER
                && !ContainerKind.isChangeable(value)
                && ContainerKind.apartFromComparator(value) != ContainerKind.FIXED_SIZE_LIST;
    }

    /** Whether a container has these parts, as {@link SavedContainer#parts} lists them. */
    static boolean holds(Object container, @Nullable Object[] parts) {
        @Nullable Object[] now = new SavedContainer(container).parts();
        if (now.length != parts.length) {
            return false;
        } else if (container instanceof Map<?, ?> map && !isOrdered(map.entrySet())) {
            return haveSameEntries(parts, now, 2);
        } else if (container instanceof Set<?> set && !isOrdered(set)) {
            return haveSameEntries(parts, now, 1);
        }
        return IntStream.range(0, now.length).allMatch(i -> areSame(parts[i], now[i]));
    }

    /** @param width the number of parts of one entry, of which the first is its key */
    private static boolean haveSameEntries(@Nullable Object[] old, @Nullable Object[] now, int width) {
        Map<@Nullable Object, Integer> places = new HashMap<>();
        for (int i = 0; i < now.length; i += width) {
            places.put(now[i], i);
        }
        for (int i = 0; i < old.length; i += width) {
            Integer place = places.get(old[i]);
            if (place == null || !areSame(old[i], now[place]) || !areSame(old[i + width - 1], now[place + width - 1])) {
                return false;
            }
        }
        return true;
    }

    private static boolean isOrdered(Set<?> set) {
        return set.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    /** Whether the container has what it had when it was saved. */
    static boolean isUnchanged(SavedContainer saved) {
        return saved.isUnchanged() || (saved.parts().length > 0 && holds(saved.container(), saved.parts()));
    }
}
