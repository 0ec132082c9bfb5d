package io.raftify.replication.state;

import io.raftify.replication.encoding.SealedTypes;
import io.raftify.replication.encoding.WrittenField;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.stored.keys.ValueClasses;
import io.raftify.replication.types.SerializedNames;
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

    private final Map<String, List<String>> found = new TreeMap<>();
    private final Set<String> visited = new HashSet<>();
    private final boolean stored;

    private SortedKeys(boolean stored) {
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
        SortedKeys keys = new SortedKeys(stored != null);
        if (stored != null) {
            keys.addKey(type.as(Map.class).getGeneric(0), "<");
            stored.indexTypes().forEach(keys::addIndex);
        } else {
            keys.search(type, initial, "");
        }
        return keys.found;
    }

    /** The components also get paths without the record's name, which another version may have changed. */
    private void addIndex(Class<?> index) {
        ResolvableType type = ResolvableType.forClass(index);
        addKey(type, "#" + index.getSimpleName());
        WrittenField.all(type).forEach(component -> addKey(component.type(), "#." + component.name()));
    }

    private void search(ResolvableType type, Class<?> actual, String path) {
        Class<?> raw = type.toClass();
        if (SORTED.stream().anyMatch(sorted -> sorted.isAssignableFrom(actual))) {
            addKey(
                    type.as(Map.class.isAssignableFrom(raw) ? Map.class : Collection.class)
                            .getGeneric(0),
                    path + "<");
        }
        if (raw.isArray()) {
            search(type.getComponentType(), raw.getComponentType(), path + "/0");
        } else if (!hasFields(raw)) {
            ResolvableType[] generics = type.getGenerics();
            for (int i = 0; i < generics.length; i++) {
                search(generics[i], generics[i].toClass(), path + "/" + i);
            }
        } else if (SealedTypes.isSealed(raw)) {
            if (visited.add(type.toString())) {
                SealedTypes.subtypesOf(type)
                        .forEach(each -> search(each.type(), each.type().toClass(), pathOf(each, path)));
            }
        } else if (visited.add(type.toString())) {
            byName(type).forEach(field -> search(field.type(), field.type().toClass(), path + "." + field.name()));
        }
    }

    private void addKey(ResolvableType type, String path) {
        Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
        List<String> order = new ArrayList<>(List.of(kind(raw)));
        if (raw.isEnum()) {
            Stream.of(raw.getEnumConstants()).forEach(constant -> order.add(SerializedNames.of((Enum<?>) constant)));
        } else if (SealedTypes.isSealed(raw)) {
            if (visited.add("<" + type)) {
                SealedTypes.subtypesOf(type).forEach(each -> addKey(each.type(), pathOf(each, path)));
            }
        } else if (hasFields(raw) && stored) {
            for (WrittenField component : ValueClasses.components(type)) {
                order.add(component.name());
                addKey(component.type(), path + "." + component.name());
            }
        } else if (hasFields(raw) && visited.add("<" + type)) {
            // Its compareTo or a comparator may use any field.
            byName(type).forEach(field -> addKey(field.type(), path + "." + field.name()));
        }
        found.putIfAbsent(path, order);
    }

    /** The original subtype keeps the path that it had before the sealed type replaced it. */
    private static String pathOf(SealedTypes.Subtype subtype, String path) {
        return subtype.original() ? path : path + "|" + subtype.name();
    }

    /** Types of one kind sort equal values alike. */
    private static String kind(Class<?> raw) {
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
        return container || hasFields(raw) ? "composite" : raw.getName();
    }

    private static boolean hasFields(Class<?> raw) {
        return !raw.isPrimitive()
                && !raw.isArray()
                && !raw.isEnum()
                && !raw.getName().startsWith("java.");
    }

    /** A class is visited on one path only, which must not depend on the order of declarations. */
    private static Stream<WrittenField> byName(ResolvableType type) {
        return WrittenField.all(type).stream().sorted(Comparator.comparing(WrittenField::name));
    }
}
