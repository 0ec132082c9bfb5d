package io.raftify.replication.types.kotlin;

import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.kotlin.KotlinTypes.Property;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/**
 * What Kotlin declares beyond the Java types: which numbers stand for a duration or an unsigned number, and which elements may be
 * null. Snapshots and log entries record its {@link #text()} where older versions ignore it.
 *
 * <p>The text lists {@code class/field/path=meaning}. Classes are numbered, so that they can be renamed, and the roots are the fields
 * of number 0. A path leads through the keys ({@code k}) and elements ({@code e}) of containers. It is followed by {@code ?} for
 * nullability, or by {@code :} and a subtype's tag if the meaning is the number of a class.
 *
 * @since 0.1.0
 */
@NullMarked
public final class KotlinSchema {

    /**
     * A property of a bean, or an argument.
     *
     * @param label names it in messages, and in a {@link Change}
     * @param property null unless Kotlin declares it
     */
    public record Root(
            String label, ResolvableType type, @Nullable Property property) {}

    /** One place, with its recorded and its current meaning. */
    public record Change(Object owner, String path, String was, String now) {}

    public static final String PLAIN = "";
    public static final String NULLABLE = "?";
    static final String NON_NULL = "!";

    /** The recorded meaning of a place that has gained or lost a wrapper around a value that is not plain. */
    public static final String WRAPPER = "a duration, an unsigned number or nullable elements";

    /** A value class may contain a list of itself. */
    private static final int MAX_NESTING = 12;

    private static final String START = "1";

    /** The owner is a {@link Field}, or the label of a root. A place either has a meaning, or holds an object of a class. */
    private record Place(
            Object owner,
            String name,
            String path,
            String suffix,
            String meaning,
            @Nullable ValueType object) {

        Place(Object owner, String name, String path, String suffix, String meaning) {
            this(owner, name, path, suffix, meaning, null);
        }

        String key(Object type) {
            return type + "/" + name + "/" + path + suffix;
        }

        boolean isListed() {
            return !meaning.equals(PLAIN) && !meaning.equals(NON_NULL);
        }
    }

    /** The places of one class, or of the roots. */
    private static final class Places {
        final List<Place> all = new ArrayList<>();
        boolean usesKotlin;

        List<ValueType> objects() {
            return all.stream()
                    .flatMap(place -> Stream.ofNullable(place.object))
                    .toList();
        }
    }

    /** What all schemas with the same choice of fields share. */
    private static final class Classes {
        final TypeFold<Places> places;
        final TypeFold<Boolean> usesKotlin;
        final TypeFold<Boolean> listed;

        Classes(Function<ValueType, List<ValueType.Part>> parts) {
            TypeFold<Places> own = TypeFold.cached(type -> placesOf(parts.apply(type)));
            places = own;
            usesKotlin = TypeFold.any(type -> own.apply(type).objects(), type -> own.apply(type).usesKotlin);
            listed = TypeFold.any(
                    type -> own.apply(type).objects(),
                    type -> own.apply(type).all.stream().anyMatch(Place::isListed));
        }
    }

    private static final Classes OF_STATE = new Classes(ValueType::parts);
    private static final Classes OF_TREES = new Classes(ValueType::treeParts);

    private final Places roots = new Places();
    private final Classes classes;
    private final String text;

    /** @param ofState whether transient fields are stored too */
    public KotlinSchema(List<Root> declared, boolean ofState) {
        classes = ofState ? OF_STATE : OF_TREES;
        for (int i = 0; i < declared.size() && KotlinDetector.isKotlinReflectPresent(); i++) {
            Root root = declared.get(i);
            add(roots, root.label, String.valueOf(i), "", ValueType.of(root.type), root.property, true);
        }
        text = roots.usesKotlin || roots.objects().stream().anyMatch(classes.usesKotlin::apply) ? describe() : "";
    }

    /** Empty if no type is Kotlin's, and without kotlin-reflect. */
    public String text() {
        return text;
    }

    private static void add(
            Places places,
            Object owner,
            String name,
            String path,
            ValueType type,
            @Nullable Property property,
            boolean isRoot) {
        if (path.length() > MAX_NESTING) {
            return;
        }
        Class<?> raw = Objects.requireNonNullElse(property != null ? property.valueClass() : null, type.raw());
        places.usesKotlin |= property != null || KotlinTypes.isKotlin(raw);
        if (property != null) {
            property.nullability().forEach((within, nullable) -> {
                // MissingProperties deals with a null in the property of a class.
                if (isRoot || !within.isEmpty()) {
                    places.all.add(new Place(owner, name, path + within, NULLABLE, nullable ? NULLABLE : NON_NULL));
                }
            });
        }
        if (KotlinTypes.isLibraryNumber(raw)) {
            places.all.add(new Place(owner, name, path, "", raw.getName()));
        } else if (KotlinTypes.isValueClass(raw)) {
            Field content = KotlinTypes.contentOf(raw);
            ValueType inner = raw == type.raw() ? type.content() : type;
            add(places, owner, name, path, inner, KotlinTypes.propertyOf(content), false);
        } else if (raw == Optional.class || raw == AtomicReference.class) {
            add(places, owner, name, path, type.content(), null, false);
        } else {
            switch (type.kind()) {
                case MAP -> {
                    add(places, owner, name, path + "k", type.parts().get(0).type(), null, false);
                    add(places, owner, name, path + "e", type.content(), null, false);
                }
                case ARRAY, COLLECTION -> add(places, owner, name, path + "e", type.content(), null, false);
                case SEALED ->
                    type.parts()
                            .forEach(each -> places.all.add(
                                    new Place(owner, name, path, ":" + each.name(), PLAIN, each.type())));
                case RECORD, CLASS, CONVERTED -> places.all.add(new Place(owner, name, path, ":", PLAIN, type));
                default -> places.all.add(new Place(owner, name, path, "", PLAIN));
            }
        }
    }

    private static Places placesOf(List<ValueType.Part> parts) {
        Places places = new Places();
        for (ValueType.Part part : parts) {
            Field field = part.field();
            add(
                    places,
                    field != null ? field : part.name(),
                    part.name(),
                    "",
                    part.type(),
                    field != null ? KotlinTypes.propertyOf(field) : null,
                    false);
        }
        return places;
    }

    /** Numbers the classes depth-first, unless none of them is listed. */
    private Map<ValueType, Integer> numbers() {
        Map<ValueType, Integer> numbers = new HashMap<>();
        Deque<Iterator<ValueType>> path = new ArrayDeque<>();
        if (roots.objects().stream().anyMatch(classes.listed::apply)) {
            path.push(roots.objects().iterator());
        }
        while (!path.isEmpty()) {
            if (!path.element().hasNext()) {
                path.pop();
                continue;
            }
            ValueType next = path.element().next();
            if (numbers.putIfAbsent(next, numbers.size() + 1) == null) {
                path.push(classes.places.apply(next).objects().iterator());
            }
        }
        return numbers;
    }

    /** Omits what is plain or non-null, and the classes that have nothing else. */
    private String describe() {
        Map<ValueType, Integer> numbers = numbers();
        Map<String, String> lines = new TreeMap<>();
        BiConsumer<Places, Integer> list = (places, number) -> places.all.forEach(place -> {
            if (place.object != null ? classes.listed.apply(place.object) : place.isListed()) {
                lines.put(
                        place.key(number),
                        place.object != null ? String.valueOf(numbers.get(place.object)) : place.meaning);
            }
        });
        list.accept(roots, 0);
        numbers.forEach((type, number) -> list.accept(classes.places.apply(type), number));
        return lines.entrySet().stream()
                .map(line -> ";" + line.getKey() + "=" + line.getValue())
                .collect(Collectors.joining("", START, ""));
    }

    /** The places that mean something else than in the recorded text; none if that is empty. */
    public List<Change> changesSince(String recorded) {
        if (!recorded.startsWith(START) || recorded.equals(text)) {
            return List.of();
        }
        Map<String, String> stored = new HashMap<>();
        for (String line : recorded.split(";", -1)) {
            int split = line.lastIndexOf('=');
            stored.put(line.substring(0, Math.max(split, 0)), line.substring(split + 1));
        }
        List<Change> changes = new ArrayList<>();
        record Pair(String recorded, Places now) {}
        Set<Pair> seen = new HashSet<>();
        Deque<Pair> pairs = new ArrayDeque<>(List.of(new Pair("0", roots)));
        for (Pair pair = pairs.poll(); pair != null; pair = pairs.poll()) {
            for (Place place : pair.now.all) {
                String was = Objects.requireNonNullElse(stored.get(place.key(pair.recorded)), PLAIN);
                String prefix = pair.recorded + "/" + place.name + "/";
                if (isRewrapped(place, prefix, stored.keySet())) {
                    changes.add(new Change(place.owner, place.path, WRAPPER, PLAIN));
                } else if (place.object != null) {
                    Pair next = new Pair(was, classes.places.apply(place.object));
                    if (seen.add(next)) {
                        pairs.add(next);
                    }
                } else if (place.suffix.isEmpty()
                        ? !was.equals(place.meaning)
                        : was.equals(NULLABLE) && place.meaning.equals(NON_NULL)) {
                    changes.add(new Change(place.owner, place.path, was, place.meaning));
                }
            }
        }
        return List.copyOf(changes);
    }

    /** Whether a recorded meaning was inside a class and is now outside, or the reverse. Such meanings cannot be compared. */
    private static boolean isRewrapped(Place place, String prefix, Set<String> recorded) {
        if (place.object != null && place.object.kind() == ValueType.Kind.CONVERTED) {
            // A converted collection is an object, and has nullable elements too.
            return false;
        }
        return recorded.stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> key.substring(prefix.length()))
                .anyMatch(was -> place.object != null
                        ? was.startsWith(place.path) && !was.contains(":") && !was.equals(place.path + NULLABLE)
                        : place.suffix.isEmpty() && was.endsWith(":") && place.path.startsWith(was.replace(":", "")));
    }
}
