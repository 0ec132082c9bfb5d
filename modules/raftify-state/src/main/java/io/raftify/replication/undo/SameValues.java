package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.undo.Layout.Form;
import java.util.Map;
import java.util.Objects;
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
        } else if (one.getClass() != other.getClass() || one instanceof Enum) {
            return false;
        }
        Layout layout = Layout.of(one.getClass());
        if (layout.form == Form.CONVERTED) {
            return Objects.deepEquals(Opaque.storedFormOf(one), Opaque.storedFormOf(other));
        } else if (one instanceof Optional<?> optional) {
            return areSame(optional.orElse(null), ((Optional<?>) other).orElse(null));
        } else if (layout.isReadOnly()) {
            return holds(other, Contents.of(one));
        } else if (layout.form == Form.LEAF && ClassModel.isJdk(layout.type)) {
            return one.equals(other);
        }
        return (layout.form == Form.RECORD || Layout.isFrozen(one))
                && ClassModel.of(layout.type).stateFields().stream()
                        .allMatch(field -> areSame(Layout.read(field, one), Layout.read(field, other)));
    }

    /** Whether a container has these parts, as {@link SavedContainer#parts} lists them. */
    static boolean holds(Object container, @Nullable Object[] parts) {
        if (container instanceof Map<?, ?> map && !isOrdered(map.entrySet())) {
            return 2 * map.size() == parts.length
                    && IntStream.range(0, map.size())
                            .allMatch(i ->
                                    map.containsKey(parts[2 * i]) && areSame(parts[2 * i + 1], map.get(parts[2 * i])));
        } else if (container instanceof Set<?> set && !isOrdered(set)) {
            return set.size() == parts.length
                    && IntStream.range(0, parts.length).allMatch(i -> set.contains(parts[i]));
        }
        @Nullable Object[] now = new SavedContainer(container).parts();
        return now.length == parts.length && IntStream.range(0, now.length).allMatch(i -> areSame(parts[i], now[i]));
    }

    private static boolean isOrdered(Set<?> set) {
        return set.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    /** Whether the container has what it had when it was saved. */
    static boolean isUnchanged(SavedContainer saved) {
        return saved.isUnchanged() || (saved.parts().length > 0 && holds(saved.container(), saved.parts()));
    }
}
