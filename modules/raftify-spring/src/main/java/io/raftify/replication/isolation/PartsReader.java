package io.raftify.replication.isolation;

import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/**
 * Reads the objects of a copy. It stops where copying stops, so it enters no service and no resource. Another thread may be using the
 * objects, so it calls nothing that can change or load one. Thread-safe.
 */
public final class PartsReader {

    private static final int MAX_BOXED_ELEMENTS = 1024;

    private final Nodes nodes;
    private final StateTypes state;
    private final Set<Class<?>> elementTypes = new HashSet<>();
    private final Set<Class<?>> mapValueTypes = new HashSet<>();

    PartsReader(Nodes nodes, StateTypes state, Collection<Class<?>> beanClasses) {
        this.nodes = nodes;
        this.state = state;
        Stream.concat(beanClasses.stream(), state.declared().stream())
                .filter(owner -> !ClassModel.isJdk(owner))
                .forEach(this::addContainersOf);
    }

    private void addContainersOf(Class<?> owner) {
        for (Field field : ClassModel.of(owner).stateFields()) {
            addContainers(ResolvableType.forField(field, owner), 0);
        }
    }

    private void addContainers(ResolvableType type, int depth) {
        List<ResolvableType> elements = Declared.elementsOf(type);
        if (elements.isEmpty() || depth == Declared.MAX_DEPTH) {
            return;
        }
        ResolvableType element = elements.get(elements.size() - 1);
        if (Map.class.isAssignableFrom(type.toClass())) {
            mapValueTypes.add(element.toClass());
        } else if (Collection.class.isAssignableFrom(type.toClass())) {
            elementTypes.add(element.toClass());
        }
        addContainers(element, depth + 1);
    }

    /** Whether the state declares a container of this kind for such an element. The elements of a map are its values. */
    public boolean stateCanHold(Object container, @Nullable Object element) {
        if (!Nodes.isContainer(container.getClass())) {
            return state.includes(container.getClass());
        }
        Set<Class<?>> types = container instanceof Map<?, ?> ? mapValueTypes : elementTypes;
        return types.stream().anyMatch(type -> type.isInstance(element));
    }

    /** Whether the value refers to objects that only a call could show, and that call could change or load something. */
    public boolean skips(Object value) {
        if (nodes.iterates(value)) {
            return !isCustomContainer(value) && !PlainContainers.isPlain(value);
        }
        if (value instanceof Map.Entry<?, ?>) {
            // The entry of a wrapped map calls the entry behind it.
            return value.getClass().getName().startsWith("java.util.Collections$");
        }
        // A minimal stage shows its value only to a dependent future, which it keeps.
        return value instanceof CompletionStage<?>
                && value.getClass() != CompletableFuture.class
                && ClassModel.isJdk(value.getClass());
    }

    /** Such a container may compute or load its elements, so it is read by its fields. */
    private static boolean isCustomContainer(Object container) {
        return !ClassModel.isJdk(Tracked.target(container).getClass()) && !(container instanceof Cloneable);
    }

    /**
     * Returns null for a scalar, for an object that is never copied, for one that only its converter can read, and for one that the reader
     * {@link #skips}.
     */
    public @Nullable Parts read(Object given) {
        Object value = Tracked.target(given);
        Class<?> type = value.getClass();
        if (type.isHidden() || value instanceof Throwable || ConvertedValues.hasConverter(type)) {
            return null;
        }
        try {
            if (value instanceof Record) {
                return readFields(value);
            }
            if (nodes.isHandle(value) || skips(value)) {
                return null;
            }
            if (nodes.iterates(value)) {
                return isCustomContainer(value) ? readFields(value) : readElements(value);
            }
            if (type == BitSet.class) {
                return readBits((BitSet) value);
            }
            Node node = nodes.of(value, Declared.UNKNOWN);
            return node == null ? null : partsOf(node);
        } catch (NotCopyableException | ReflectiveOperationException shared) {
            // An object that cannot be read was not copied either.
            return null;
        }
    }

    private Parts partsOf(Node node) throws ReflectiveOperationException {
        Object value = node.original;
        if (node instanceof ObjectNode) {
            return readFields(value);
        }
        if (node.parts.length > 0) {
            return parts(Parts.Kind.POSITIONS, value, node.parts.clone());
        }
        if (value.getClass().isArray() && Array.getLength(value) <= MAX_BOXED_ELEMENTS) {
            Object[] boxed = new Object[Array.getLength(value)];
            Arrays.setAll(boxed, i -> Array.get(value, i));
            return parts(Parts.Kind.POSITIONS, value, boxed);
        }
        // A StringBuilder has no equals method.
        Object clone = value instanceof StringBuilder ? value.toString() : node.build(node.parts, false);
        return parts(Parts.Kind.CLONE, value, new Object[] {clone});
    }

    private Parts readElements(Object container) {
        return parts(
                container instanceof Map<?, ?> ? Parts.Kind.ENTRIES : Parts.Kind.ELEMENTS,
                container,
                PlainContainers.contents(container, Long.MAX_VALUE).toArray());
    }

    /** {@link BitSet#clone} would shorten the array of the original. */
    private @Nullable Parts readBits(BitSet bits) {
        if (!state.includes(BitSet.class)) {
            return null;
        }
        return parts(Parts.Kind.CLONE, bits, new Object[] {BitSet.valueOf(bits.toLongArray())});
    }

    private Parts parts(Parts.Kind kind, Object owner, @Nullable Object[] values) {
        return new Parts(kind, state.includes(owner.getClass()), List.of(), Arrays.asList(values));
    }

    private Parts readFields(Object owner) throws IllegalAccessException {
        List<Field> fields = ClassModel.of(owner.getClass()).treeFields();
        List<@Nullable Object> values = new ArrayList<>(fields.size());
        for (Field field : fields) {
            values.add(field.get(owner));
        }
        return new Parts(Parts.Kind.FIELDS, state.includes(owner.getClass()), fields, values);
    }
}
