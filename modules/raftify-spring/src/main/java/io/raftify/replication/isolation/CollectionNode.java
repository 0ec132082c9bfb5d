package io.raftify.replication.isolation;

import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.types.ClassModel;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A collection or map that is copied through its elements. The parts are the fields of a subclass, and then the elements. */
final class CollectionNode extends Node {

    private final Declared type;
    private final @Nullable Layout subclass;
    private final int fields;
    private @Nullable Object filled;
    private boolean cloned;

    private CollectionNode(Object original, Declared type, @Nullable Layout subclass, @Nullable Object[] parts) {
        super(original, type.mayBeState() && !JdkCollections.isImmutable(original.getClass()), parts);
        this.type = type;
        this.subclass = subclass;
        this.fields = subclass != null ? subclass.slots.size() : 0;
    }

    /** The copy is a collection of the JDK with the same behavior. */
    static @Nullable Node of(Object container, Declared type) {
        if (!type.hasImmutableElements()) {
            return new CollectionNode(container, type, null, Contents.of(container));
        }
        return JdkCollections.isImmutable(container.getClass())
                ? null
                : new CollectionNode(container, type, null, NO_PARTS);
    }

    /** For a class that extends a collection of the JDK. The copy has the same class. */
    static Node ofSubclass(Object container, Declared type, Layout layout) throws IllegalAccessException {
        return new CollectionNode(
                container,
                type,
                layout,
                Stream.concat(Stream.of(layout.read(container)), Stream.of(Contents.of(container)))
                        .toArray());
    }

    @Override
    Declared typeOf(int part) {
        return subclass != null && part < fields ? subclass.slots.get(part).type() : type.element(part - fields);
    }

    @Override
    Object allocate() throws ReflectiveOperationException {
        Class<?> actual = original.getClass();
        cloned = original instanceof Cloneable && (subclass != null || ClassModel.isJdk(actual));
        if (cloned) {
            filled = JdkCollections.cloneOf(original);
            return filled;
        }
        if (subclass != null) {
            throw new NotCopyableException(actual.getName() + " extends a collection that cannot be cloned;"
                    + " return its elements in a collection of java.util");
        }
        filled = JdkCollections.emptyLike(original);
        return JdkCollections.isUnmodifiable(actual) ? JdkCollections.unmodifiable(filled, original) : filled;
    }

    @Override
    Object build(@Nullable Object[] copiedParts, boolean replaced) throws IllegalAccessException {
        Object target = Objects.requireNonNull(filled);
        if (!cloned || replaced) {
            @Nullable Object[] elements =
                    replaced ? Arrays.copyOfRange(copiedParts, fields, copiedParts.length) : Contents.of(original);
            fill(target, elements, copiedParts);
        }
        return Objects.requireNonNull(copy);
    }

    private void fill(Object target, @Nullable Object[] elements, @Nullable Object[] copiedParts)
            throws IllegalAccessException {
        if (subclass != null) {
            // Overridden methods must not reach the original's fields, and must leave no trace in those of the copy.
            subclass.write(target, copiedParts);
            if (IntStream.range(fields, children.length).noneMatch(i -> children[i] != null)) {
                return;
            }
        }
        Contents.replace(target, elements);
        if (subclass != null) {
            subclass.write(target, copiedParts);
        }
        int size = target instanceof Map<?, ?> map ? 2 * map.size() : ((Collection<?>) target).size();
        if (size != elements.length) {
            throw new NotCopyableException("a copy of " + original.getClass().getName()
                    + " would lose elements that are equal to each other; return a list");
        }
    }
}
