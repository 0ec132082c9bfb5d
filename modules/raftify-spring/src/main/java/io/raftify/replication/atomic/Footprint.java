package io.raftify.replication.atomic;

import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.replication.bytecode.LibraryCode;
import io.raftify.replication.encoding.containers.AtomicHolder;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/**
 * The mutable objects that some fields can hold. It goes by declared types, because any earlier command, also one of another
 * application version, may have put one object into two beans.
 */
@NullMarked
public final class Footprint {

    /** Bounds the work for each bean and command, since each may reach the whole of a linked model. */
    private static final int MAX_TYPES = 2_000;

    /** What one type adds, without the types that it leads to. */
    private record Step(@Nullable String replaceableKind, List<ValueType> next, boolean open, boolean hasCode) {}

    private static final TypeFold<Step> STEPS = TypeFold.cached(Footprint::stepOf);

    /** The views of {@code reversed()} are the only ones that are top-level classes. */
    private static final Pattern PLAIN = Pattern.compile(
            "java\\.util\\.(?!ReverseOrder)((concurrent\\.(atomic\\.)?)?\\w+|ImmutableCollections\\$(List|Set|Map)\\w+)");

    /** Types whose methods are assumed not to change replicated state. */
    private static final Pattern INERT = Pattern.compile(String.join(
            "|",
            "org\\.slf4j\\.Logger|org\\.apache\\.(commons\\.logging\\.Log|logging\\.log4j\\.Logger)",
            "io\\.micrometer\\.core\\.instrument\\.(Counter|Timer|DistributionSummary|MeterRegistry)",
            "java\\.util\\.(Comparator|HexFormat|regex\\.Pattern|logging\\.Logger)",
            "java\\.(lang\\.Void|math\\.MathContext|nio\\.(charset\\.Charset|file\\.Path)|time\\.(Clock|InstantSource|format\\.DateTimeFormatter))",
            "io\\.raftify\\.(node\\.ClusterClock|replication\\.StoredIndex)"));

    /** Objects that a final field holds, with their kind. */
    private final IdentityHashMap<Object, String> fixed = new IdentityHashMap<>();

    /** The kinds of all other objects. A rollback replaces those by copies. */
    private final Set<String> replaceable = new HashSet<>();

    private final Set<ValueType> visited = new HashSet<>();
    private final Set<Class<?>> classes = new LinkedHashSet<>();
    private final Set<Class<?>> types = new HashSet<>();
    private final int maxTypes;
    private boolean open;
    private boolean openStoredValues;

    Footprint() {
        this(MAX_TYPES);
    }

    Footprint(int maxTypes) {
        this.maxTypes = maxTypes;
    }

    static boolean isInert(Class<?> type) {
        return INERT.matcher(type.getName()).matches();
    }

    static boolean isContainer(Class<?> type) {
        return type.isArray()
                || AtomicHolder.of(type) != null
                || Map.class.isAssignableFrom(type)
                || Collection.class.isAssignableFrom(type);
    }

    /** Whether it is a container that has no code of the application and is no view of another one. */
    static boolean isPlain(Object value) {
        Class<?> type = value.getClass();
        return type.isArray()
                || (isContainer(type) && PLAIN.matcher(type.getName()).matches());
    }

    /** The element types of a container or an {@code Optional}; empty for other types. */
    static List<ResolvableType> elementsOf(ResolvableType type) {
        Class<?> raw = type.toClass();
        AtomicHolder holder = AtomicHolder.of(raw);
        if (holder != null) {
            return List.of(holder.contentType(type));
        } else if (raw.isArray()) {
            return List.of(type.getComponentType());
        } else if (Map.class.isAssignableFrom(raw)) {
            return List.of(type.asMap().getGeneric(0), type.asMap().getGeneric(1));
        } else if (Collection.class.isAssignableFrom(raw)) {
            return List.of(type.asCollection().getGeneric(0));
        }
        return raw == Optional.class ? List.of(type.getGeneric(0)) : List.of();
    }

    /** Equal for types that can refer to the same object. */
    private static String kindOf(ResolvableType type) {
        Class<?> raw = type.toClass();
        List<ResolvableType> elements = elementsOf(type);
        if (!elements.isEmpty()) {
            return (AtomicHolder.of(raw) != null ? "holder" : "")
                    + elements.stream().map(Footprint::shortKindOf).toList();
        }
        while (raw.getSuperclass() != null && !LibraryCode.contains(raw.getSuperclass())) {
            raw = raw.getSuperclass();
        }
        return raw.getName();
    }

    /** A container type may contain itself. */
    private static String shortKindOf(ResolvableType element) {
        return isContainer(element.toClass()) ? "container" : kindOf(element);
    }

    /** Adds a field that now holds the value. */
    void add(Field field, ResolvableType type, @Nullable Object value) {
        if (value instanceof StoredMap<?, ?>) {
            addImmutable(elementsOf(type));
        } else if (value != null
                && Modifier.isFinal(field.getModifiers())
                && isContainer(type.toClass())
                && isPlain(value)) {
            fixed.put(value, kindOf(type));
            types.add(type.toClass());
            elementsOf(type).forEach(this::add);
        } else {
            add(type);
        }
    }

    /** The keys and values of a stored map have code, but cannot change. */
    private void addImmutable(List<ResolvableType> stored) {
        Footprint immutable = new Footprint();
        stored.forEach(immutable::add);
        classes.addAll(immutable.classes);
        openStoredValues |= immutable.open;
    }

    /** Adds any object of the type, and all that it refers to. */
    void add(ResolvableType type) {
        Deque<ValueType> pending = new ArrayDeque<>(List.of(ValueType.of(type)));
        while (!pending.isEmpty()) {
            visit(pending.remove(), pending);
        }
    }

    private void visit(ValueType type, Deque<ValueType> pending) {
        if (!visited.add(type)) {
            return;
        }
        types.add(type.raw());
        if (type.raw() == StoredIndex.class) {
            addImmutable(List.of(type.resolvable().getGenerics()));
        }
        Step step = STEPS.apply(type);
        if (step.replaceableKind() != null) {
            replaceable.add(step.replaceableKind());
        }
        if (step.hasCode()) {
            classes.add(type.raw());
        }
        open |= step.open() || visited.size() > maxTypes;
        if (visited.size() <= maxTypes) {
            pending.addAll(step.next());
        }
    }

    private static Step stepOf(ValueType value) {
        Class<?> raw = value.raw();
        if (raw.isPrimitive() || isInert(raw)) {
            return new Step(null, List.of(), false, false);
        }
        ResolvableType type = value.resolvable();
        String kind = value.isImmutable() ? null : kindOf(type);
        List<ResolvableType> elements = elementsOf(type);
        if (!elements.isEmpty()) {
            return new Step(kind, elements.stream().map(ValueType::of).toList(), false, false);
        } else if (SealedTypes.isSealed(raw)) {
            return new Step(
                    kind,
                    SealedTypes.typesOf(type).map(ValueType::of).toList(),
                    SealedTypes.permittedBy(type).stream().anyMatch(SealedTypes.Subtype::isOpen),
                    false);
        } else if (kind != null && (raw == Object.class || Modifier.isAbstract(raw.getModifiers()))) {
            return new Step(kind, List.of(), true, false);
        }
        return LibraryCode.contains(raw)
                ? new Step(kind, value.arguments(), false, false)
                : new Step(kind, value.partTypes(), false, true);
    }

    /** Adds one object, without what it refers to. */
    void addObject(Object object) {
        fixed.put(object, kindOf(ResolvableType.forClass(object.getClass())));
    }

    boolean overlaps(Footprint other) {
        return !Collections.disjoint(replaceable, other.replaceable)
                || !Collections.disjoint(replaceable, other.fixed.values())
                || !Collections.disjoint(other.replaceable, fixed.values())
                || fixed.keySet().stream().anyMatch(other.fixed::containsKey);
    }

    /** Like {@link #overlaps}, without the containers of final fields. */
    boolean sharesKindWith(Footprint other) {
        return !Collections.disjoint(replaceable, other.replaceable);
    }

    /** Whether only final fields can refer to the container. */
    boolean isFixed(Object container) {
        return fixed.containsKey(container) && !replaceable.contains(fixed.get(container));
    }

    int mutableTypes() {
        return replaceable.size();
    }

    boolean hasReplaceableObjects() {
        return !replaceable.isEmpty();
    }

    /** Whether a declared type, such as an interface, hides what it refers to. */
    public boolean isOpen() {
        return open;
    }

    /** The same for the keys and values of stored maps. */
    boolean hasOpenStoredValues() {
        return openStoredValues;
    }

    /** Every declared type, except those inside stored maps. */
    public Set<Class<?>> types() {
        return types;
    }

    /** The application's classes among the types, immutable ones included. */
    Set<Class<?>> classes() {
        return classes;
    }
}
