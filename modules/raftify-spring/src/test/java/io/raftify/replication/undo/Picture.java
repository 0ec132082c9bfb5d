package io.raftify.replication.undo;

import com.google.common.collect.Multimap;
import io.raftify.annotation.Derived;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.encoding.exact.ConvertedValues;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.JsonNode;

/** The content, the order and the identities of all that an object leads to. It ignores facades, caches and the order of hash tables. */
@NullMarked
final class Picture {

    private record Part(String path, @Nullable Object value) {}

    private final List<String> lines = new ArrayList<>();
    private final List<Part> objects = new ArrayList<>();
    private final IdentityHashMap<Object, String> paths = new IdentityHashMap<>();
    private final Deque<Part> pending = new ArrayDeque<>();

    private final Predicate<Object> withoutIdentity;

    private Picture(Predicate<Object> withoutIdentity) {
        this.withoutIdentity = withoutIdentity;
    }

    static Picture of(Object root) {
        return of(root, Picture::isImmutableHolder);
    }

    /** What all members share. A converter may restore equal values as one object, so a digest ignores which places share one. */
    static Picture asInADigest(Object root) {
        return of(root, value -> isImmutableHolder(value) || ConvertedValues.isConverted(value));
    }

    private static Picture of(Object root, Predicate<Object> withoutIdentity) {
        Picture picture = new Picture(withoutIdentity);
        picture.pending.add(new Part("", root));
        while (!picture.pending.isEmpty()) {
            picture.draw(picture.pending.remove());
        }
        return picture;
    }

    List<String> lines() {
        return lines;
    }

    /** Asserts the same content and order, and that the same places share an object. */
    void assertEquals(Picture expected) {
        Lines.assertSame("The state", lines, expected.lines);
    }

    /** Also asserts the same objects, except for replaceable ones and the immutable holders around them. */
    @SuppressWarnings("ReferenceEquality")
    void assertRestores(Picture before, Predicate<Object> replaceable) {
        assertEquals(before);
        for (int i = 0; i < objects.size(); i++) {
            Object old = before.objects.get(i).value();
            if (objects.get(i).value() != old && !mayBeReplaced(old, replaceable)) {
                throw new AssertionError(
                        "The rollback replaced the object at " + objects.get(i).path());
            }
        }
    }

    private static boolean mayBeReplaced(@Nullable Object value, Predicate<Object> replaceable) {
        return value != null
                && (replaceable.test(value)
                        || (isImmutableHolder(value)
                                && partsOf(value).stream().anyMatch(part -> mayBeReplaced(part.value(), replaceable))));
    }

    private static boolean isImmutableHolder(Object value) {
        String name = value.getClass().getName();
        return value instanceof Record
                || value instanceof Optional
                || name.contains("Immutable")
                || name.contains("Unmodifiable");
    }

    private void draw(Part part) {
        Object value = Tracked.target(part.value());
        if (value == null || isScalar(value)) {
            lines.add(part.path() + " = " + value);
            return;
        }
        objects.add(new Part(part.path(), value));
        // A snapshot does not keep the identity of an immutable holder.
        String first = withoutIdentity.test(value) ? null : paths.putIfAbsent(value, part.path());
        if (first != null) {
            lines.add(part.path() + " is also at " + first);
            return;
        }
        lines.add(part.path() + " is a " + (value instanceof World ? World.class : value.getClass()).getSimpleName());
        partsOf(value).forEach(each -> pending.add(new Part(part.path() + each.path(), each.value())));
    }

    private static boolean isScalar(Object value) {
        return value instanceof String
                || value instanceof Integer
                || value instanceof Long
                || value instanceof Boolean
                || value instanceof Enum
                || value instanceof BigDecimal;
    }

    @SuppressWarnings("JavaUtilDate")
    private static List<Part> partsOf(Object value) {
        if (value instanceof Date date) {
            return List.of(new Part(".time", date.getTime()));
        } else if (value instanceof BitSet
                || value instanceof JsonNode
                || value instanceof Basket
                || value instanceof Number) {
            return List.of(new Part(".text", value.toString()));
        } else if (value instanceof Optional<?> optional) {
            return List.of(new Part(".get", optional.orElse(null)));
        } else if (value instanceof AtomicReference<?> reference) {
            return List.of(new Part(".get", reference.get()));
        } else if (value instanceof Multimap<?, ?> multimap) {
            return partsOfMultimap(multimap);
        } else if (value instanceof Map<?, ?> map) {
            return partsOfMap(map);
        } else if (value instanceof Collection<?> collection) {
            return partsOfCollection("", collection);
        } else if (value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value))
                    .mapToObj(i -> new Part("[" + i + "]", Array.get(value, i)))
                    .toList();
        }
        return fieldsOf(value);
    }

    private static List<Part> partsOfCollection(String path, Collection<?> collection) {
        List<Part> parts = new ArrayList<>(List.of(new Part(path + ".size", collection.size())));
        List<@Nullable Object> elements = new ArrayList<>(collection);
        if (collection instanceof Set && !isOrdered(collection)) {
            elements.sort(Comparator.comparing(String::valueOf));
        }
        for (int i = 0; i < elements.size(); i++) {
            parts.add(new Part(path + "[" + i + "]", elements.get(i)));
            if (collection instanceof Set && !collection.contains(elements.get(i))) {
                parts.add(new Part(path + "[" + i + "].found", false));
            }
        }
        return parts;
    }

    private static List<Part> partsOfMap(Map<?, ?> map) {
        List<Part> parts = new ArrayList<>(List.of(new Part(".size", map.size())));
        List<Map.Entry<?, ?>> entries = new ArrayList<>();
        map.forEach((key, value) -> entries.add(new AbstractMap.SimpleEntry<>(key, value)));
        // Asking a library's map for a view would fill its cache, which only a query should do.
        if (!(map instanceof LinkedCaseInsensitiveMap || map instanceof EnumMap) && !isOrdered(map.keySet())) {
            entries.sort(Comparator.comparing(entry -> String.valueOf(entry.getKey())));
        }
        for (Map.Entry<?, ?> entry : entries) {
            String path = "[" + entry.getKey() + "]";
            parts.add(new Part(path + ".key", entry.getKey()));
            parts.add(new Part(path, entry.getValue()));
            if (!map.containsKey(entry.getKey())) {
                parts.add(new Part(path + ".found", false));
            }
        }
        return parts;
    }

    private static List<Part> partsOfMultimap(Multimap<?, ?> multimap) {
        List<Part> parts = new ArrayList<>(List.of(new Part(".size", multimap.size())));
        multimap.asMap().entrySet().stream()
                .sorted(Comparator.comparing(entry -> String.valueOf(entry.getKey())))
                .forEach(entry -> parts.addAll(partsOfCollection("[" + entry.getKey() + "]", entry.getValue())));
        return parts;
    }

    private static boolean isOrdered(Collection<?> keys) {
        return keys.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    /** The replicated fields of a bean, or all fields of any other object except its caches. */
    private static List<Part> fieldsOf(Object object) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                object.getClass(),
                fields::add,
                field -> !Modifier.isStatic(field.getModifiers())
                        && !field.isSynthetic()
                        && !field.isAnnotationPresent(Derived.class));
        boolean bean = fields.stream().anyMatch(field -> field.isAnnotationPresent(ReplicatedState.class));
        fields.forEach(ReflectionUtils::makeAccessible);
        return fields.stream()
                .filter(field -> !bean || field.isAnnotationPresent(ReplicatedState.class))
                .map(field -> new Part("." + field.getName(), ReflectionUtils.getField(field, object)))
                .toList();
    }
}
