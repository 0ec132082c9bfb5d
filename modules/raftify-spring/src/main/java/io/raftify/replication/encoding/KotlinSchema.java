package io.raftify.replication.encoding;

import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.kotlin.KotlinTypes.Property;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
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
     * @param label names it in messages, and in {@link KotlinChanges#check}
     * @param property null unless Kotlin declares it
     */
    public record Root(
            String label, ResolvableType type, @Nullable Property property) {}

    static final String PLAIN = "";
    static final String NULLABLE = "?";
    static final String NON_NULL = "!";

    /** A value class may contain a list of itself. */
    private static final int MAX_NESTING = 12;

    private static final String START = "1";

    /** The owner is a {@link Field}, or the label of a root. */
    private record Place(Object owner, String name, String path, String suffix, String meaning) {

        String key(String type) {
            return type + "/" + name + "/" + path + suffix;
        }

        boolean isObject() {
            return suffix.startsWith(":");
        }
    }

    private final List<List<Place>> classes = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();
    private final boolean ofState;
    private final String text;
    private boolean usesKotlin;

    /** @param ofState whether transient fields are stored too */
    public KotlinSchema(List<Root> roots, boolean ofState) {
        this.ofState = ofState;
        List<Place> places = new ArrayList<>();
        classes.add(places);
        for (int i = 0; i < roots.size() && KotlinDetector.isKotlinReflectPresent(); i++) {
            Root root = roots.get(i);
            add(places, root.label, String.valueOf(i), "", root.type, root.property, true);
        }
        text = usesKotlin ? describe() : "";
    }

    /** Empty if no type is Kotlin's, and without kotlin-reflect. */
    public String text() {
        return text;
    }

    private void add(
            List<Place> places,
            Object owner,
            String name,
            String path,
            ResolvableType type,
            @Nullable Property property,
            boolean isRoot) {
        if (path.length() > MAX_NESTING) {
            return;
        }
        Class<?> raw = Objects.requireNonNullElse(property != null ? property.valueClass() : null, type.toClass());
        usesKotlin |= property != null || KotlinTypes.isKotlin(raw);
        if (property != null) {
            property.nullability().forEach((within, nullable) -> {
                // MissingProperties deals with a null in the property of a class.
                if (isRoot || !within.isEmpty()) {
                    places.add(new Place(owner, name, path + within, NULLABLE, nullable ? NULLABLE : NON_NULL));
                }
            });
        }
        if (KotlinTypes.isLibraryNumber(raw)) {
            places.add(new Place(owner, name, path, "", raw.getName()));
        } else if (KotlinTypes.isValueClass(raw)) {
            Field content = KotlinTypes.contentOf(raw);
            ResolvableType inner = raw == type.toClass() ? ResolvableType.forField(content, type) : type;
            add(places, owner, name, path, inner, KotlinTypes.propertyOf(content), false);
        } else if (raw == Optional.class || raw == AtomicReference.class) {
            add(places, owner, name, path, type.getGeneric(0), null, false);
        } else if (Map.class.isAssignableFrom(raw)) {
            add(places, owner, name, path + "k", type.asMap().getGeneric(0), null, false);
            add(places, owner, name, path + "e", type.asMap().getGeneric(1), null, false);
        } else if (raw.isArray() || Collection.class.isAssignableFrom(raw)) {
            ResolvableType element = raw.isArray()
                    ? type.getComponentType()
                    : type.asCollection().getGeneric(0);
            add(places, owner, name, path + "e", element, null, false);
        } else if (EncodableTypes.isScalar(raw) || raw.getName().startsWith("java.")) {
            places.add(new Place(owner, name, path, "", PLAIN));
        } else if (SealedTypes.isSealed(raw)) {
            SealedTypes.subtypesOf(type)
                    .forEach(each -> places.add(new Place(owner, name, path, ":" + each.tag(), number(each.type()))));
        } else {
            places.add(new Place(owner, name, path, ":", number(type)));
        }
    }

    private String number(ResolvableType type) {
        Integer number = numbers.get(type.toString());
        if (number == null) {
            number = classes.size();
            numbers.put(type.toString(), number);
            List<Place> places = new ArrayList<>();
            classes.add(places);
            List<WrittenField> fields = ofState ? WrittenField.all(type) : WrittenField.of(type);
            for (WrittenField each : type.toClass().isEnum() ? List.<WrittenField>of() : fields) {
                add(places, each.field(), each.name(), "", each.type(), KotlinTypes.propertyOf(each.field()), false);
            }
        }
        return number.toString();
    }

    /** Omits what is plain or non-null, and the classes that have nothing else. */
    private String describe() {
        Map<String, String> lines = new TreeMap<>();
        Set<String> listed = new HashSet<>();
        for (int before = -1; before < lines.size(); ) {
            before = lines.size();
            for (int i = 0; i < classes.size(); i++) {
                for (Place place : classes.get(i)) {
                    if (place.isObject()
                            ? listed.contains(place.meaning)
                            : !place.meaning.equals(PLAIN) && !place.meaning.equals(NON_NULL)) {
                        lines.put(place.key(String.valueOf(i)), place.meaning);
                        listed.add(String.valueOf(i));
                    }
                }
            }
        }
        return lines.entrySet().stream()
                .map(line -> ";" + line.getKey() + "=" + line.getValue())
                .collect(Collectors.joining("", START, ""));
    }

    /** The places that mean something else than in the recorded text; none if that is empty. */
    public List<KotlinChanges.Change> changesSince(String recorded) {
        if (!recorded.startsWith(START) || recorded.equals(text)) {
            return List.of();
        }
        Map<String, String> stored = new HashMap<>();
        for (String line : recorded.split(";", -1)) {
            int split = line.lastIndexOf('=');
            stored.put(line.substring(0, Math.max(split, 0)), line.substring(split + 1));
        }
        List<KotlinChanges.Change> changes = new ArrayList<>();
        Set<List<String>> seen = new HashSet<>();
        Deque<List<String>> pairs = new ArrayDeque<>(List.of(List.of("0", "0")));
        for (List<String> pair = pairs.poll(); pair != null; pair = pairs.poll()) {
            for (Place place : classes.get(Integer.parseInt(pair.get(1)))) {
                String was = Objects.requireNonNullElse(stored.get(place.key(pair.get(0))), PLAIN);
                if (place.isObject()) {
                    if (seen.add(List.of(was, place.meaning))) {
                        pairs.add(List.of(was, place.meaning));
                    }
                } else if (place.suffix.isEmpty()
                        ? !was.equals(place.meaning)
                        : was.equals(NULLABLE) && place.meaning.equals(NON_NULL)) {
                    changes.add(new KotlinChanges.Change(place.owner, place.path, was, place.meaning));
                }
            }
        }
        return changes;
    }
}
