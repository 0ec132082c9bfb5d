package io.raftify.replication.state;

import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.stored.keys.ValueClasses;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Finds the types that decide the order of the sorted collections in one field. */
@NullMarked
final class SortedKeys {

    private static final List<Class<?>> SORTED = List.of(
            SortedMap.class,
            SortedSet.class,
            EnumMap.class,
            EnumSet.class,
            PriorityQueue.class,
            PriorityBlockingQueue.class);

    /** Entries record the orders, so a field of a larger model has only those of its nearest classes. Digests cover the rest. */
    private static final int MAX_VISITS = 2 * ValueType.MAX_DESCRIBED_CLASSES + 1;

    private static final int NEAREST_LEVELS = 2;

    private static final TypeFold<Boolean> HOLDS_SORTED = TypeFold.any(
            type -> hasFields(type) ? partsOf(type).map(ValueType.Part::type).toList() : type.arguments(),
            type -> isSorted(type.raw()));

    private final Map<String, List<String>> found = new TreeMap<>();
    private final Set<String> visited = new HashSet<>();
    private final boolean stored;

    private final int maxDepth;

    private SortedKeys(boolean stored, int maxDepth) {
        this.maxDepth = maxDepth;
        this.stored = stored;
    }

    /**
     * By the path of each key, and of each part of one: its kind, followed by the constants of an enum or the components of a stored
     * record, in order.
     *
     * @param initial the class of the field's initial value, which may be sorted although the declared type is not
     * @param stored null unless the field holds a stored map
     */
    static Map<String, List<String>> of(ResolvableType type, Class<?> initial, @Nullable RangeMap<?, ?> stored) {
        SortedKeys keys = new SortedKeys(stored != null, Integer.MAX_VALUE);
        if (stored != null) {
            keys.addKey(ValueType.of(type.asMap().getGeneric(0)), "<", 0);
            stored.indexTypes().forEach(keys::addIndex);
        } else {
            keys.search(ValueType.of(type), initial, "", 0);
            if (keys.visited.size() == MAX_VISITS) {
                keys = new SortedKeys(false, NEAREST_LEVELS);
                keys.search(ValueType.of(type), initial, "", 0);
            }
        }
        return keys.found;
    }

    /** The components also get paths without the record's name, which another version may have changed. */
    private void addIndex(Class<?> index) {
        ValueType type = ValueType.of(index);
        addKey(type, "#" + index.getSimpleName(), 0);
        type.parts().forEach(component -> addKey(component.type(), "#." + component.name(), 0));
    }

    private void search(ValueType type, Class<?> actual, String path, int depth) {
        if (isSorted(actual) && type.kind() != ValueType.Kind.CONVERTED) {
            addKey(type.parts().get(0).type(), path + "<", depth);
        }
        if (!HOLDS_SORTED.apply(type)) {
            return;
        }
        if (!hasFields(type)) {
            for (int i = 0; i < type.arguments().size(); i++) {
                ValueType argument = type.arguments().get(i);
                search(argument, argument.raw(), path + "/" + i, depth);
            }
        } else if (enter(type.toString(), depth)) {
            partsOf(type).forEach(part -> search(part.type(), part.type().raw(), pathOf(part, type, path), depth + 1));
        }
    }

    private static boolean isSorted(Class<?> type) {
        return SORTED.stream().anyMatch(sorted -> sorted.isAssignableFrom(type));
    }

    private boolean enter(String type, int depth) {
        return depth < maxDepth && visited.size() < MAX_VISITS && visited.add(type);
    }

    private void addKey(ValueType type, String path, int depth) {
        List<String> order = new ArrayList<>(List.of(kind(type)));
        order.addAll(type.constants());
        if (type.isObject() && stored) {
            for (ValueType.Part component : ValueClasses.components(type)) {
                order.add(component.name());
                addKey(component.type(), path + "." + component.name(), depth);
            }
        } else if (hasFields(type) && enter("<" + type, depth)) {
            // Its compareTo or a comparator may use any field.
            partsOf(type).forEach(part -> addKey(part.type(), pathOf(part, type, path), depth + 1));
        }
        found.putIfAbsent(path, order);
    }

    /** The original subtype keeps the path that it had before the sealed type replaced it. */
    private static String pathOf(ValueType.Part part, ValueType owner, String path) {
        return part.name().isEmpty() ? path : path + (owner.kind() == ValueType.Kind.SEALED ? "|" : ".") + part.name();
    }

    /** Types of one kind sort equal values alike. */
    private static String kind(ValueType type) {
        Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.raw());
        if (raw.isEnum()) {
            return "enum";
        }
        if (raw == String.class || raw == Character.class) {
            return "text";
        }
        if (Number.class.isAssignableFrom(raw)) {
            return "number";
        }
        boolean container = raw.isArray() || Map.class.isAssignableFrom(raw) || Collection.class.isAssignableFrom(raw);
        return container || hasFields(type) ? "composite" : raw.getName();
    }

    private static boolean hasFields(ValueType type) {
        return switch (type.kind()) {
            case RECORD, CLASS, SEALED, CONVERTED -> true;
            case COLLECTION, MAP -> !type.raw().getName().startsWith("java.");
            default -> false;
        };
    }

    /** A class is visited on one path only, which must not depend on the order of declarations. */
    private static Stream<ValueType.Part> partsOf(ValueType type) {
        return type.kind() == ValueType.Kind.SEALED
                ? type.parts().stream()
                : (type.isObject() ? type.parts() : type.declaredFields())
                        .stream().sorted(Comparator.comparing(ValueType.Part::name));
    }
}
