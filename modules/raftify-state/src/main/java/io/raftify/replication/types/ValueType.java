package io.raftify.replication.types;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Currency;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * A declared type with its type arguments resolved: its kind and its parts. There is one instance for each type, and it is thread-safe.
 * Types may form cycles and chains of any length, so walk them with {@link TypeFold} or {@link #reach}.
 *
 * @since 0.1.0
 */
public final class ValueType {

    public enum Kind {
        SCALAR,
        ENUM,
        ARRAY,
        OPTIONAL,
        /** A class of {@code java.util.concurrent.atomic} that holds one value. */
        HOLDER,
        COLLECTION,
        MAP,
        /** A sealed type, or an interface or abstract class of the application. Its parts are its subtypes. */
        SEALED,
        RECORD,
        CLASS,
        /** Has a {@link Converter}. Its only part is the stored form. */
        CONVERTED,
        /** {@code Object}, or any other class of the {@code java} packages. */
        OPAQUE
    }

    /** Why a declaration does not determine its type. */
    public enum Gap {
        NONE,
        WILDCARD,
        VARIABLE,
        RAW,
        TOO_DEEP,
        MISSING_CLASS
    }

    /**
     * A field, a subtype, a stored form, or the keys or elements of a container.
     *
     * @param name as it is stored; empty in a container
     * @param field null unless it is a field
     */
    public record Part(
            String name, ValueType type, @Nullable Field field) {
        public boolean isTransient() {
            return field != null && Modifier.isTransient(field.getModifiers());
        }
    }

    /** The classes that are serialized as one value, besides primitives, their wrappers and enums. */
    public static final Set<Class<?>> SCALARS = Set.of(
            String.class,
            UUID.class,
            BigDecimal.class,
            BigInteger.class,
            URI.class,
            Locale.class,
            Currency.class,
            Instant.class,
            Duration.class,
            Period.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetDateTime.class,
            OffsetTime.class,
            ZonedDateTime.class,
            Year.class,
            YearMonth.class,
            MonthDay.class,
            DayOfWeek.class,
            ZoneId.class,
            ZoneOffset.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class);

    /** A type that reaches more classes is described by a digest, because every root of a linked model would list all of it. */
    public static final int MAX_DESCRIBED_CLASSES = 128;

    private static final Map<Class<?>, Class<?>> NUMBER_HOLDERS = Map.of(
            AtomicLong.class,
            Long.class,
            AtomicInteger.class,
            Integer.class,
            AtomicBoolean.class,
            Boolean.class,
            LongAdder.class,
            Long.class);

    /** These two end a class whose type arguments grow with each level. */
    private static final int MAX_NESTING = 12;

    private static final int MAX_NAME_LENGTH = 5_000;

    private record Key(Class<?> raw, Gap gap, List<ValueType> arguments) {}

    private static final ClassValue<Map<Key, ValueType>> INSTANCES = new ClassValue<>() {
        @Override
        protected Map<Key, ValueType> computeValue(Class<?> anchor) {
            return new ConcurrentHashMap<>();
        }
    };

    private static final TypeFold<Boolean> MUTABLE = TypeFold.anyOrCycle(
            type -> type.isUnchanging() ? type.partTypes() : List.of(), type -> !type.isUnchanging());

    private static final TypeFold<Boolean> LARGE = TypeFold.of(
            ValueType::partTypes,
            group -> group.beyond().anyMatch(large -> large)
                    || reach(group.types(), ValueType::partTypes)
                            .filter(ValueType::isObject)
                            .skip(MAX_DESCRIBED_CLASSES)
                            .findFirst()
                            .isPresent());

    /** The results of the folds, which live as long as this type's classes do. */
    final Map<TypeFold<?>, Object> results = new ConcurrentHashMap<>();

    private final Key key;
    private final Class<?> anchor;
    private final ResolvableType resolvable;
    private final Kind kind;
    private final String name;
    private volatile @Nullable List<Part> parts;

    private ValueType(Key key, Class<?> anchor, ResolvableType declared) {
        this.key = key;
        this.anchor = anchor;
        this.kind = kindOf(key.raw);
        this.name = declared.toString();
        // The declaration would keep its class loader alive.
        if (key.gap == Gap.NONE && name.equals(key.raw.getTypeName())) {
            resolvable = ResolvableType.forClass(key.raw);
        } else if (key.gap == Gap.NONE && ClassModel.isJdk(anchor) && !name.contains(">[]")) {
            resolvable = kind == Kind.ARRAY
                    ? declared
                    : ResolvableType.forClassWithGenerics(
                            key.raw,
                            key.arguments.stream().map(ValueType::resolvable).toArray(ResolvableType[]::new));
        } else {
            resolvable = declared;
        }
    }

    public static ValueType of(Type type) {
        return of(ResolvableType.forType(type));
    }

    public static ValueType of(ResolvableType type) {
        return of(type, 0);
    }

    private static ValueType of(ResolvableType type, int depth) {
        Class<?> raw = type.toClass();
        if (depth > MAX_NESTING) {
            return unknown(Gap.TOO_DEEP);
        }
        Gap gap = gapOf(type);
        List<ValueType> arguments = new ArrayList<>();
        Class<?> anchor = raw;
        int length = 0;
        ResolvableType[] declared = raw.isArray() ? new ResolvableType[] {type.getComponentType()} : type.getGenerics();
        for (ResolvableType each : declared) {
            // A bound may name its own variable, as that of Enum does.
            boolean selfBound = gap == Gap.VARIABLE && gapOf(each) != Gap.NONE;
            ValueType argument = of(selfBound ? ResolvableType.NONE : each, depth + 1);
            length += argument.name.length();
            if (argument.gap() == Gap.TOO_DEEP || length > MAX_NAME_LENGTH) {
                return unknown(Gap.TOO_DEEP);
            }
            arguments.add(argument);
            anchor = outlives(argument.anchor, anchor) ? anchor : argument.anchor;
        }
        return instance(new Key(raw, gap, List.copyOf(arguments)), anchor, type);
    }

    private static ValueType unknown(Gap gap) {
        return instance(new Key(Object.class, gap, List.of()), Object.class, ResolvableType.NONE);
    }

    private static ValueType instance(Key key, Class<?> anchor, ResolvableType declared) {
        return INSTANCES.get(anchor).computeIfAbsent(key, unused -> new ValueType(key, anchor, declared));
    }

    private static boolean outlives(Class<?> one, Class<?> other) {
        return ClassModel.isJdk(one)
                || Stream.iterate(other.getClassLoader(), Objects::nonNull, ClassLoader::getParent)
                        .anyMatch(one.getClassLoader()::equals);
    }

    /** A wildcard with an upper bound stands for that bound. Kotlin compiles {@code List<Color>} to one. */
    private static Gap gapOf(ResolvableType type) {
        Type declared = type.getType();
        if (declared instanceof WildcardType wildcard && wildcard.getUpperBounds()[0] == Object.class) {
            return Gap.WILDCARD;
        }
        if (type.resolve() == null
                || (declared instanceof TypeVariable<?> && type.toString().equals("?"))) {
            return Gap.VARIABLE;
        }
        return declared instanceof Class<?> raw && raw.getTypeParameters().length > 0 ? Gap.RAW : Gap.NONE;
    }

    private static Kind kindOf(Class<?> raw) {
        if (isScalar(raw)) {
            return Enum.class.isAssignableFrom(raw) ? Kind.ENUM : Kind.SCALAR;
        } else if (raw.isArray()) {
            return Kind.ARRAY;
        } else if (raw == Optional.class) {
            return Kind.OPTIONAL;
        } else if (raw == AtomicReference.class || NUMBER_HOLDERS.containsKey(raw)) {
            return Kind.HOLDER;
        } else if (Converter.of(raw) != null) {
            return Kind.CONVERTED;
        } else if (Map.class.isAssignableFrom(raw)) {
            return Kind.MAP;
        } else if (Collection.class.isAssignableFrom(raw)) {
            return Kind.COLLECTION;
        } else if (raw.getName().startsWith("java.")) {
            return Kind.OPAQUE;
        } else if (SealedTypes.hasSubtypes(raw)) {
            return Kind.SEALED;
        }
        return raw.isRecord() ? Kind.RECORD : Kind.CLASS;
    }

    /** Whether it is a scalar or an enum: its values have no parts, and never change. */
    public static boolean isScalar(Class<?> raw) {
        return ClassUtils.isPrimitiveOrWrapper(raw)
                || SCALARS.contains(raw)
                || (raw != Enum.class && Enum.class.isAssignableFrom(raw));
    }

    /** The roots and all types that they lead to, each once, nearest first. The stream is lazy. */
    public static Stream<ValueType> reach(Collection<ValueType> roots, Function<ValueType, List<ValueType>> edges) {
        Set<ValueType> seen = new LinkedHashSet<>(roots);
        Deque<ValueType> pending = new ArrayDeque<>(seen);
        return Stream.iterate(pending.poll(), Objects::nonNull, type -> {
            edges.apply(type).stream().filter(seen::add).forEach(pending::add);
            return pending.poll();
        });
    }

    public Kind kind() {
        return kind;
    }

    public Class<?> raw() {
        return key.raw;
    }

    public Gap gap() {
        return key.gap;
    }

    public ResolvableType resolvable() {
        return resolvable;
    }

    /** The type arguments as they are declared, or the element type of an array. */
    public List<ValueType> arguments() {
        return key.arguments;
    }

    /** Whether it is a raw type, or has an unbounded wildcard as an argument. */
    public boolean hasUnnamedArguments() {
        return gap() == Gap.RAW || arguments().stream().anyMatch(each -> each.gap() == Gap.WILDCARD);
    }

    /** Whether it is serialized as named parts. */
    public boolean isObject() {
        return kind == Kind.RECORD || kind == Kind.CLASS || kind == Kind.CONVERTED;
    }

    /** What a value consists of in an object graph. The keys of a map precede its values. */
    public List<Part> parts() {
        List<Part> known = parts;
        if (known == null) {
            known = findParts();
            parts = known;
        }
        return known;
    }

    /** The parts without transient fields. */
    public List<Part> treeParts() {
        return parts().stream().filter(part -> !part.isTransient()).toList();
    }

    public List<ValueType> partTypes() {
        return parts().stream().map(Part::type).toList();
    }

    public List<ValueType> treeTypes() {
        return treeParts().stream().map(Part::type).toList();
    }

    /** The last part: the elements of a container, the values of a map, or a stored form. */
    public ValueType content() {
        return parts().get(parts().size() - 1).type;
    }

    private List<Part> findParts() {
        return switch (kind) {
            case SCALAR, ENUM -> List.of();
            case ARRAY, OPTIONAL, OPAQUE -> unnamed(arguments());
            case HOLDER ->
                unnamed(NUMBER_HOLDERS.containsKey(raw()) ? List.of(of(NUMBER_HOLDERS.get(raw()))) : arguments());
            case COLLECTION -> unnamed(List.of(of(resolvable.asCollection().getGeneric(0))));
            case MAP ->
                unnamed(List.of(
                        of(resolvable.asMap().getGeneric(0)),
                        of(resolvable.asMap().getGeneric(1))));
            case SEALED -> tagged(SealedTypes.subtypesOf(resolvable));
            case RECORD, CLASS -> declaredFields();
            case CONVERTED -> {
                Converter converter = Objects.requireNonNull(Converter.of(raw()));
                yield List.of(new Part(converter.storedName(), of(converter.storedType(resolvable)), null));
            }
        };
    }

    /** The parts without the subclasses of open types, for the formats that the application's own codec or mapper decides. */
    public List<Part> declaredParts() {
        if (kind != Kind.SEALED) {
            return parts();
        }
        return raw().isSealed() ? tagged(SealedTypes.permittedBy(resolvable)) : declaredFields();
    }

    private static List<Part> tagged(List<SealedTypes.Subtype> subtypes) {
        return subtypes.stream()
                .map(subtype -> new Part(subtype.tag(), of(subtype.type()), null))
                .toList();
    }

    private static List<Part> unnamed(List<ValueType> types) {
        return types.stream().map(type -> new Part("", type, null)).toList();
    }

    /** The state fields of the class, whatever its kind. Released descriptions list those of sealed classes and containers too. */
    public List<Part> declaredFields() {
        try {
            return ClassModel.of(raw()).stateFields().stream()
                    .map(field -> new Part(
                            ClassModel.storedName(field),
                            of(ResolvableType.forField(field, resolvable.as(field.getDeclaringClass()))),
                            field))
                    .toList();
        } catch (NoClassDefFoundError | TypeNotPresentException absent) {
            // A library's class may refer to an optional dependency. That matters only if it is serialized.
            return unnamed(List.of(unknown(Gap.MISSING_CLASS)));
        }
    }

    /** The stored names of an enum's constants, in their order; empty for other kinds. */
    public List<String> constants() {
        return raw().isEnum()
                ? Stream.of(raw().getEnumConstants())
                        .map(constant -> ClassModel.storedName((Enum<?>) constant))
                        .toList()
                : List.of();
    }

    /**
     * Whether a reference is as good as a copy, and values have a bounded depth. This decides the format of heap state. Query results
     * and stored values accept more as immutable, such as a record that copies its lists.
     */
    public boolean isImmutable() {
        return !MUTABLE.apply(this);
    }

    /** Whether a value changes only if one of its parts does. */
    public boolean isUnchanging() {
        return switch (kind) {
            case SCALAR, ENUM, OPTIONAL, RECORD -> true;
            case SEALED -> !SealedTypes.hasOpenLevel(raw());
            default -> false;
        };
    }

    /** Whether it reaches more than {@link #MAX_DESCRIBED_CLASSES}. */
    public boolean isLarge() {
        return LARGE.apply(this);
    }

    @Override
    public String toString() {
        return name;
    }
}
