package io.raftify.replication.encoding.change;

import io.raftify.replication.bytecode.InitialValue;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.KotlinValues;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.encoding.format.Wrappers;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.StringNode;

/**
 * Deserializes data that another type may have serialized, and rejects whatever the new type would change. Each scalar and map key is
 * converted, serialized again and compared by {@link SameScalar}, and no set or map may lose an element. Scalars are checked one by one
 * because {@code ChangedComponents} reports what a constructor changes. {@link UnknownFields} reports removed fields. Thread-safe.
 */
@NullMarked
public final class Conversions {

    private static final String CONTENT = "content";
    private static final String KEY = "key";
    private static final String KEY_ALONE = "key alone";

    private final CborFormat format;
    private final ObjectReader trees;
    private final boolean numberedContainers;
    private final boolean rows;
    private final Map<ValueType, Target> targets = new ConcurrentHashMap<>();

    public Conversions(CborFormat format) {
        this(format, false, false);
    }

    private Conversions(CborFormat format, boolean numberedContainers, boolean rows) {
        this.rows = rows;
        this.format = format;
        this.trees = format.treeReader();
        this.numberedContainers = numberedContainers;
    }

    /** For {@link CborFormat#forFormerState()}, where each container is an array of its kind and its content. */
    public static Conversions ofFormerState(CborFormat former) {
        return new Conversions(former, true, false);
    }

    /** For the rows of a stored map, which each member converts at its own time. Rejects an added field that depends on that time. */
    public static Conversions ofRows(CborFormat format) {
        return new Conversions(format, false, true);
    }

    /** The values of one type. Its methods throw {@link UnfitValueException} if the type would change a value. */
    public Target to(ResolvableType type) {
        return to(ValueType.of(type));
    }

    private Target to(ValueType type) {
        return targets.computeIfAbsent(type, Target::new);
    }

    /** Tells stored values from those that the application supplied for the new type, which are not checked. */
    @FunctionalInterface
    public interface Origin {

        Origin STORED = (place, value) -> true;

        boolean isStored(Place place, JsonNode value);

        /** For an edited copy of the original: a null counts as stored in its old position, and any other value anywhere. */
        static Origin in(Supplier<JsonNode> original) {
            SingletonSupplier<JsonNode> root = SingletonSupplier.of(original);
            SingletonSupplier<Set<JsonNode>> all = SingletonSupplier.of(() -> collect(root.obtain(), new HashSet<>()));
            return (place, value) -> value.isNull()
                    ? place.in(root.obtain()).isNull()
                    : all.obtain().contains(value);
        }

        private static Set<JsonNode> collect(JsonNode node, Set<JsonNode> found) {
            found.add(node);
            node.propertyNames().forEach(name -> found.add(StringNode.valueOf(name)));
            node.forEach(child -> collect(child, found));
            return found;
        }
    }

    /**
     * A position within a value.
     *
     * @param name of the field or key; null for an element
     */
    public record Place(@Nullable Place parent, @Nullable String name, int index, String label) {

        private static final Place ROOT = new Place(null, null, 0, "a value");

        /** An element of the array of a command's arguments. */
        public static Place argument(int index) {
            return new Place(ROOT, null, index, "the argument");
        }

        /** The node at this position of another value. */
        private JsonNode in(JsonNode root) {
            if (parent == null) {
                return root;
            }
            return name != null ? parent.in(root).path(name) : parent.in(root).path(index);
        }

        /** Never contains a key or a value. */
        @Override
        public String toString() {
            return label.isEmpty() ? "an element of " + parent : label;
        }
    }

    /** A type that stored values are converted to. */
    public final class Target {

        private final ValueType type;
        private final Class<?> raw;
        private final ObjectReader reader;
        private final ObjectWriter writer;

        /** Resolved at first use, because a type may contain itself. */
        private volatile @Nullable Map<String, Part> parts;

        private Target(ValueType type) {
            this.type = type;
            this.raw = type.raw();
            this.reader = format.reader(type.resolvable());
            this.writer = format.writer(type.resolvable());
        }

        public @Nullable Object read(byte[] stored) {
            if (numberedContainers) {
                return readChecked(stored);
            }
            // A row has a stored schema. Nothing tells whether the field of an exception was a wrapper or a map.
            return readChecked(
                    rows ? Rewrapping.of(format, stored, type) : Rewrapping.ofResult(format, stored, type, 0));
        }

        /** Reads the value at the parser's current token. */
        public @Nullable Object read(JsonParser parser) {
            return readChecked(Rewrapping.of(format, parser, numberedContainers ? null : type));
        }

        private @Nullable Object readChecked(byte[] stored) {
            Object value = reader.readValue(stored);
            check(trees.readTree(stored), Place.ROOT, Origin.STORED);
            return value;
        }

        /** Checks a value that was deserialized as this type without an error. */
        public void check(JsonNode stored, Place place, Origin origin) {
            if (stored.isNull() ? !raw.isPrimitive() : isCommonAndUnchanged(stored)) {
                return;
            }
            if (type.kind() == ValueType.Kind.SEALED) {
                checkSubtype(stored, place, origin);
            } else if (raw == Optional.class || raw == AtomicReference.class) {
                content().check(stored, place, origin);
            } else if (stored.isContainer() && type.kind() == ValueType.Kind.MAP) {
                checkMap(stored, place, origin);
            } else if (stored.isArray() && (raw.isArray() || type.kind() == ValueType.Kind.COLLECTION)) {
                checkElements(stored, place, origin);
            } else if (KotlinValues.wrapsScalar(raw) && (!stored.isObject() || stored.size() == 1)) {
                to(ResolvableType.forField(KotlinTypes.contentOf(raw)))
                        .check(stored.isObject() ? stored.iterator().next() : stored, place, origin);
            } else if (stored.isObject() && type.isObject()) {
                checkFields(stored, place, origin);
            } else if (!keeps(stored) && origin.isStored(place, stored)) {
                throw unfit(place + " was stored as " + SameScalar.describe(stored));
            }
        }

        private boolean isCommonAndUnchanged(JsonNode stored) {
            return stored.isString()
                    ? raw == String.class
                    : (stored.isInt() || stored.isLong()) && (raw == long.class || raw == Long.class);
        }

        private boolean keeps(JsonNode stored) {
            try {
                Object value = convert(stored);
                return value != null && SameScalar.holds(stored, value, serialize(value));
            } catch (JacksonException unreadable) {
                return false;
            }
        }

        private void checkSubtype(JsonNode stored, Place place, Origin origin) {
            if (stored.isArray()) {
                // The constant of an enum subtype was matched by its name.
                if (stored.path(1).isObject()) {
                    part(stored.path(0).asString())
                            .check(stored.path(1), new Place(place, null, 1, place.toString()), origin);
                }
            } else {
                part("").check(stored, place, origin);
            }
        }

        private void checkFields(JsonNode stored, Place place, Origin origin) {
            parts().forEach((name, part) -> {
                JsonNode field = stored.get(name);
                if (field != null) {
                    part.target().check(field, new Place(place, name, 0, part.label()), origin);
                } else if (rows) {
                    part.clockOrChance().get().ifPresent(source -> {
                        throw new UnfitValueException(
                                "the field " + part.label()
                                        + " has no stored value, and its initializer uses " + source
                                        + ", so members would differ; initialize an added field with a constant, and set it in a command");
                    });
                }
            });
        }

        private void checkElements(JsonNode stored, Place place, Origin origin) {
            JsonNode elements = numberedContainers && !raw.isArray() ? stored.path(1) : stored;
            for (int i = 0; i < elements.size(); i++) {
                content().check(elements.path(i), new Place(place, null, i, ""), origin);
            }
            if (Set.class.isAssignableFrom(raw) && convert(stored) instanceof Set<?> set) {
                requireAll(elements.size(), set.size(), place);
            }
        }

        private void checkMap(JsonNode stored, Place place, Origin origin) {
            JsonNode entries = numberedContainers ? stored.path(1) : stored;
            Target keys = part(KEY);
            if (convert(stored) instanceof Map<?, ?> map) {
                requireAll(entries.isArray() ? entries.size() / 2 : entries.size(), map.size(), place);
            }
            for (int i = 0; entries.isArray() && i < entries.size(); i++) {
                (i % 2 == 0 ? keys : content()).check(entries.path(i), new Place(place, null, i, ""), origin);
            }
            for (Map.Entry<String, JsonNode> entry : entries.properties()) {
                Place element = new Place(place, entry.getKey(), 0, "");
                if (keys.raw != String.class
                        && !part(KEY_ALONE).keepsKey(entry.getKey())
                        && origin.isStored(element, StringNode.valueOf(entry.getKey()))) {
                    throw keys.unfit("a key of " + place + " was stored as text");
                }
                content().check(entry.getValue(), element, origin);
            }
        }

        /** Keys have serializers of their own, so this type is a map from the key type to text. */
        private boolean keepsKey(String stored) {
            JsonNode single = trees.createObjectNode().put(stored, "");
            Map<?, ?> map = (Map<?, ?>) Objects.requireNonNull(convert(
                    numberedContainers
                            ? trees.createArrayNode()
                                    .add(ContainerKind.LINKED_HASH_MAP.number())
                                    .add(single)
                            : single));
            Object key = map.keySet().iterator().next();
            String again = serialize(map).propertyNames().stream().findFirst().orElse(null);
            Object content = key != null ? KotlinTypes.unbox(key) : null;
            return content != null && SameScalar.holdsKey(stored, content, again);
        }

        private @Nullable Object convert(JsonNode stored) {
            return reader.readValue(format.writeTree(stored));
        }

        private JsonNode serialize(Object value) {
            try {
                return trees.readTree(writer.writeValueAsBytes(value));
            } catch (JacksonException unwritable) {
                return MissingNode.getInstance();
            }
        }

        private UnfitValueException unfit(String stored) {
            return new UnfitValueException(stored + " that " + raw.getTypeName() + " would not keep unchanged");
        }

        private Optional<String> clockOrChance(@Nullable Field field) {
            return Optional.ofNullable(
                    field == null || raw.isRecord() || KotlinTypes.isKotlin(field.getDeclaringClass())
                            ? null
                            : InitialValue.clockOrChanceInEveryConstructor(raw, field));
        }

        private Target content() {
            return part(CONTENT);
        }

        private Target part(String name) {
            return Objects.requireNonNull(parts().get(name)).target();
        }

        private Map<String, Part> parts() {
            Map<String, Part> known = parts;
            if (known == null) {
                known = new HashMap<>();
                if (type.kind() == ValueType.Kind.SEALED) {
                    for (SealedTypes.Subtype subtype : SealedTypes.subtypesOf(type.resolvable())) {
                        Part part = new Part(to(subtype.type()), "");
                        known.put(subtype.name(), part);
                        known.put(subtype.tag(), part);
                    }
                } else if (type.isObject()) {
                    for (ValueType.Part field : type.treeParts()) {
                        String label = raw.getSimpleName()
                                + (field.field() != null ? "." + field.field().getName() : "");
                        known.putIfAbsent(
                                field.name(),
                                new Part(
                                        to(field.type()),
                                        label,
                                        SingletonSupplier.of(() -> clockOrChance(field.field()))));
                    }
                } else {
                    known.put(CONTENT, new Part(to(type.content()), ""));
                }
                if (type.kind() == ValueType.Kind.MAP) {
                    ValueType key = type.parts().get(0).type();
                    ResolvableType text = ResolvableType.forClass(String.class);
                    known.put(KEY, new Part(to(key), ""));
                    while (Wrappers.isWrapper(key)) {
                        key = key.content();
                    }
                    known.put(
                            KEY_ALONE,
                            new Part(to(ResolvableType.forClassWithGenerics(Map.class, key.resolvable(), text)), ""));
                }
                parts = known;
            }
            return known;
        }
    }

    private record Part(Target target, String label, Supplier<Optional<String>> clockOrChance) {
        Part(Target target, String label) {
            this(target, label, Optional::empty);
        }
    }

    private static void requireAll(int stored, int kept, Place place) {
        if (kept != stored) {
            throw new UnfitValueException(stored + " stored values would become " + kept + " in " + place);
        }
    }
}
