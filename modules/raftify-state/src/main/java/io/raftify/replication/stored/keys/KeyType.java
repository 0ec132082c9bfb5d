package io.raftify.replication.stored.keys;

import io.raftify.replication.bytecode.RecordCode;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The declared type of a map's keys. Decodes keys that were written with the same type. */
public final class KeyType {

    private static final Logger log = LoggerFactory.getLogger(KeyType.class);
    private static final String EQUALS_FIX =
            "Remove equals and hashCode. Normalize the components in the constructor, and move those that do not identify an entry to the value.";

    private static final Set<String> KOTLIN_KEYS = Set.of("kotlin.Pair", "kotlin.Triple", "kotlin.time.Instant");

    private final Class<?> raw;
    private final List<?> constants;
    private final Map<String, KeyType> components = new LinkedHashMap<>();
    private final @Nullable Constructor<?> constructor;
    private final boolean ownEquals;
    private final boolean converted;

    /**
     * Analyzes a type.
     *
     * @throws UnfitValueException if it cannot be a key
     * @throws UnfitTypeException if it cannot be a key for a reason that has a fix of its own
     */
    public KeyType(ResolvableType type) {
        this(type, "", new HashSet<>());
    }

    private KeyType(ResolvableType type, String place, Set<String> enclosing) {
        raw = ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
        constants = raw.isEnum() ? List.of(raw.getEnumConstants()) : List.of();
        boolean composite = ValueClasses.isComposite(raw);
        converted = ConvertedValues.hasConverter(raw);
        if (converted) {
            ValueType.Part stored = ValueType.of(type).parts().get(0);
            components.put(
                    stored.name(),
                    new KeyType(
                            stored.type().resolvable(),
                            " (the stored form of " + raw.getSimpleName() + ")",
                            enclosing));
        } else if (composite) {
            if (!enclosing.add(type.toString())) {
                throw new UnfitValueException(raw.getName() + " contains itself, and cannot be in a key");
            }
            addComponents(type, enclosing);

        } else if (!raw.isEnum() && ScalarKey.of(raw) == null) {
            String refusal = raw.getTypeName() + " cannot be in a key" + place;
            UnfitTypeException unfit = ValueClasses.isApplicationClass(raw) ? ValueClasses.problemWith(raw) : null;
            throw unfit == null
                    ? new UnfitValueException(refusal)
                    : new UnfitTypeException(refusal + ": " + unfit.getMessage(), unfit.fix());
        }
        if (ValueClasses.isClass(raw)) {
            checkClass();
        }
        constructor = composite ? Keys.constructor(raw) : null;
        ownEquals = composite && !RecordCode.hasGeneratedEquals(raw);
        if (ownEquals) {
            checkEquals();
        }
    }

    /** Names every component that cannot be in a key. */
    private void addComponents(ResolvableType type, Set<String> enclosing) {
        List<RuntimeException> problems = new ArrayList<>();
        for (Field field : Keys.components(raw)) {
            String within = " ('" + field.getName() + "' of " + raw.getSimpleName() + ")";
            try {
                checkOrder(field);
                components.put(
                        ClassModel.storedName(field),
                        new KeyType(ResolvableType.forField(field, type), within, new HashSet<>(enclosing)));
            } catch (UnfitValueException | UnfitTypeException unfit) {
                problems.add(unfit);
            }
        }
        if (!problems.isEmpty()) {
            throw problems.size() == 1
                    ? problems.get(0)
                    : new UnfitValueException(
                            problems.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")));
        }
    }

    private void checkOrder(Field field) {
        String problem = KotlinTypes.problemWithOrder(field);
        if (problem == null) {
            return;
        }
        String event =
                "'" + field.getName() + "' of " + raw.getSimpleName() + " does not sort correctly in a key: " + problem;
        if (!raw.isRecord()) {
            throw new UnfitValueException(event);
        }
        // Maps with such a record exist, and may be used only by key.
        log.warn("The property {}.", event);
    }

    private void checkClass() {
        String problem = KotlinTypes.problemWithOrder(raw);
        if (problem != null) {
            throw new UnfitValueException(problem);
        }
        // The library's other classes, such as Uuid, do not sort by their fields.
        if (KotlinTypes.isObject(raw)
                || (raw.getName().startsWith("kotlin.") && !KOTLIN_KEYS.contains(raw.getName()))) {
            throw new UnfitValueException(raw.getName() + " cannot be in a key");
        }
        if (!ValueClasses.isOrdered(raw)) {
            throw new UnfitTypeException(
                    raw.getName()
                            + " is in a key, which sorts by the parameters of the one constructor that takes all of "
                            + components.keySet() + ", but it has no such constructor or several",
                    KotlinTypes.isKotlin(raw)
                            ? "Declare every property in the primary constructor, and compile with -java-parameters."
                            : "Give it one constructor with a parameter of the same name and type for each field, and compile with -parameters.");
        }
        Method equals = Objects.requireNonNull(ReflectionUtils.findMethod(raw, "equals", Object.class));
        if (equals.getDeclaringClass() == Object.class) {
            throw new UnfitTypeException(
                    raw.getName() + " is in a key but has no equals method, and a StoredMap finds keys by their fields",
                    equalsFix());
        }
    }

    private String equalsFix() {
        if (raw.isRecord()) {
            return EQUALS_FIX;
        }
        return (KotlinTypes.isKotlin(raw)
                        ? "Make it a data class without an equals method of its own."
                        : "Let equals and hashCode compare every field exactly, or make it a record.")
                + " Normalize the fields in the constructor, and move those that do not identify an entry to the value.";
    }

    private void checkEquals() {
        Object sample = sample();
        String problem = sample == null ? null : KeyEquality.problemWith(sample);
        if (problem != null) {
            throw new UnfitTypeException(problem, equalsFix());
        }
        if (raw.isRecord()) {
            log.warn(
                    "{} is in the key of a StoredMap and has its own equals method, which the map does not call: it finds a key only by identical components. {}",
                    raw.getName(),
                    EQUALS_FIX);
        }
    }

    private @Nullable Object sample() {
        if (constructor == null) {
            return KeyEquality.samplesOf(raw).stream().findFirst().orElse(null);
        }
        List<@Nullable Object> values = new ArrayList<>();
        components.values().forEach(component -> values.add(component.sample()));
        return KeyEquality.sample(raw, values);
    }

    /**
     * Checks a key before it is stored.
     *
     * @throws UnfitValueException if it would come back as another key, or an equal key would not find it
     */
    public void check(@Nullable Object key) {
        if ((constructor != null || converted) && key != null) {
            ValueChecks.beforeWriting(key);
            checkEqualsOf(key);
        }
    }

    private void checkEqualsOf(Object key) {
        if (converted) {
            components.values().iterator().next().check(ConvertedValues.toStoredExactly(raw, key));
            if (!key.equals(decode(Keys.encode(key)))) {
                ValueChecks.reject(
                        "a key of " + raw.getName()
                                + " would not equal the stored key; its class needs an equals method, and a BigDecimal in its stored form loses its scale");
            }
            return;
        }
        if (!raw.isRecord()) {
            checkConstructorOf(key);
        }
        String problem = ownEquals ? KeyEquality.problemWith(key) : null;
        if (problem != null) {
            ValueChecks.reject(problem
                    + (raw.isRecord() ? "; remove the method" : "; compare every field exactly")
                    + ", and normalize the components in the constructor");
        }
        Iterator<@Nullable Object> values = Keys.valuesOf(key).iterator();
        for (KeyType component : components.values()) {
            Object value = values.next();
            if (value != null && (component.constructor != null || component.converted)) {
                component.checkEqualsOf(value);
            }
        }
    }

    /** What {@link ValueChecks#beforeWriting} does for a record. */
    private void checkConstructorOf(Object key) {
        List<@Nullable Object> values = Keys.valuesOf(key);
        ValueChecks.beforeWriting(values.toArray());
        Object again = KeyEquality.sample(raw, values);
        if (again == null || ValueChecks.differenceBetween(key, again) != null) {
            ValueChecks.reject("the constructor of " + raw.getName() + (again == null ? " rejects" : " changes")
                    + " its own output; move that step to a factory method");
        } else if (!key.equals(again)) {
            ValueChecks.reject("the equals method of " + raw.getName()
                    + " treats keys with the same fields as different; compare every field with equals");
        }
    }

    /**
     * Whether it is a record of scalars, enums and such records, all with the generated {@code equals} method. {@link #check} then tests
     * only constructors.
     *
     * @since 0.1.0
     */
    public boolean isPlainRecord() {
        return raw.isRecord()
                && !converted
                && !ownEquals
                && components.values().stream()
                        .allMatch(component -> component.isScalar() || component.isPlainRecord());
    }

    private boolean isScalar() {
        return constructor == null && !converted;
    }

    public Class<?> raw() {
        return raw;
    }

    public KeyNames names() {
        Map<String, KeyNames> names = new LinkedHashMap<>();
        components.forEach((name, type) -> names.put(name, type.names()));
        return new KeyNames(names);
    }

    public Object decode(byte[] key) {
        return Objects.requireNonNull(read(new KeyInput(key)));
    }

    private @Nullable Object read(KeyInput in) {
        int tag = in.read();
        return switch (tag) {
            case Keys.NULL -> null;
            case Keys.ENUM -> {
                int ordinal = (int) in.signed(Keys.ORDINAL_BYTES);
                var unusedName = in.text();
                yield constants.get(ordinal);
            }
            case Keys.RECORD -> readRecord(in);
            default -> ScalarKey.read(tag, in);
        };
    }

    private Object readRecord(KeyInput in) {
        List<@Nullable Object> values = new ArrayList<>();
        for (KeyType component : components.values()) {
            values.add(component.read(in));
        }
        if (converted) {
            return ConvertedValues.fromStored(raw, values.get(0));
        }
        Object key = Keys.create(Objects.requireNonNull(constructor), values);
        if (raw.isRecord()) {
            ValueChecks.afterReading(key, values.toArray());
        }
        Throwable rejection = ValueChecks.rejectionByInitBlocks(key);
        if (rejection != null) {
            throw new IllegalStateException(
                    "The init block of a value class in " + raw.getName() + " rejects a stored key.", rejection);
        }
        return key;
    }
}
