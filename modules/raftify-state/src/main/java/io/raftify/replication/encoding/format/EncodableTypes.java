package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.JacksonTypes;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Converter;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Kind;
import io.raftify.replication.types.ValueType.Part;
import io.raftify.replication.types.kotlin.KotlinRefusals;
import java.lang.reflect.Modifier;
import java.time.OffsetTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueInstantiator;

/**
 * Decides by type alone, while the application starts, whether values will survive being written and read back: what
 * cannot be read back would otherwise stop every member at the first entry that carries it.
 */
final class EncodableTypes {

    private static final Set<Class<?>> NOT_AS_KEY =
            Set.of(OptionalInt.class, OptionalLong.class, OptionalDouble.class, OffsetTime.class);

    /** Interfaces for which the mapper has a fixed, ordered class. */
    static final Set<Class<?>> CONTAINERS = Set.of(
            Collection.class,
            List.class,
            Set.class,
            SortedSet.class,
            NavigableSet.class,
            Queue.class,
            Deque.class,
            Map.class,
            SortedMap.class,
            NavigableMap.class,
            ConcurrentMap.class,
            EnumSet.class);

    /**
     * What to declare instead of a sequenced interface. Supporting these needs a new format level, because an outcome stores the fields
     * of an exception only if their types are supported.
     */
    private static final Map<Class<?>, String> INSTEAD_OF_SEQUENCED = Map.of(
            SequencedCollection.class, "List or Deque",
            SequencedSet.class, "LinkedHashSet or NavigableSet",
            SequencedMap.class, "LinkedHashMap or NavigableMap");

    private static final TypeFold<Boolean> COMPOSITE_KEYS = TypeFold.any(
            ValueType::treeTypes,
            type -> type.kind() == Kind.MAP && keyProblem(type.parts().get(0).type()) != null);

    private final ObjectMapper mapper;

    /** Whether objects are read back as they were, and not by their constructors. */
    private final boolean ofState;

    private final TypeFold<Boolean> unsupported = TypeFold.any(
                    type -> partsOf(type).stream().map(Part::type).toList(), type -> problemOf(type) != null)
            .withOwnCache();

    EncodableTypes(ObjectMapper mapper, boolean ofState) {
        this.mapper = mapper;
        this.ofState = ofState;
    }

    /** Whether values of the type can be serialized and deserialized. */
    boolean supports(ValueType type) {
        return !unsupported.apply(type);
    }

    /** Whether some map within the type has keys that only an object graph can hold. */
    static boolean hasCompositeKeys(ValueType type) {
        return COMPOSITE_KEYS.apply(type);
    }

    /** The parts that have to be supported too; none if the type is refused whatever they are. */
    List<Part> partsOf(ValueType type) {
        return refusal(type) != null ? List.of() : ofState ? type.parts() : type.treeParts();
    }

    /** What is wrong with the type itself, as a clause that names it; null if nothing. */
    @Nullable String problemOf(ValueType type) {
        String refusal = refusal(type);
        if (refusal != null || (type.kind() != Kind.RECORD && type.kind() != Kind.CLASS)) {
            return refusal;
        }
        List<String> names = new ArrayList<>();
        for (Part field : partsOf(type)) {
            if (names.contains(field.name())) {
                return name(type) + " has two fields named '" + field.name() + "'; rename one";
            }
            names.add(field.name());
        }
        return ofState && !type.isImmutable() ? null : creationProblem(type, type.raw(), names);
    }

    private @Nullable String refusal(ValueType type) {
        Class<?> raw = type.raw();
        String general =
                type.gap() == ValueType.Gap.WILDCARD || ValueType.isScalar(raw) ? null : KotlinRefusals.of(raw);
        general = general != null && type.kind() != Kind.CONVERTED ? general : gapProblem(type);
        return general != null
                ? general
                : switch (type.kind()) {
                    case SCALAR, ARRAY, OPTIONAL -> null;
                    case CONVERTED -> converterProblem(type);
                    case ENUM -> ClassModel.conflictOfStoredNames(raw);
                    case COLLECTION, MAP -> containerProblem(type, raw);
                    case SEALED -> SealedTypes.problemWith(type.resolvable());
                    case HOLDER -> ofState ? null : classProblem(type, raw);
                    case RECORD, CLASS, OPAQUE ->
                        ofState && KotlinTypes.isObject(raw) ? KotlinRefusals.ofState(raw) : classProblem(type, raw);
                };
    }

    private static @Nullable String converterProblem(ValueType type) {
        Converter converter = Objects.requireNonNull(Converter.of(type.raw()));
        if (type.content().kind() == Kind.CONVERTED) {
            return "the converter " + converter + " stores " + name(type)
                    + " as a type that needs a converter itself; use a string, a number or a record";
        }
        // A collection or a concrete class can be copied instead.
        return type.content().kind() == Kind.SEALED && converter.returnsTheValue()
                ? "the converter " + converter + " returns the value itself as a " + name(type.content())
                        + ", which would be converted again; use a string, a number or a record"
                : null;
    }

    private static @Nullable String gapProblem(ValueType type) {
        // A converter needs only the arguments that its stored form uses, which is checked as a part.
        boolean unnamed = type.hasUnnamedArguments() && type.kind() != Kind.CONVERTED;
        return switch (type.gap()) {
            case WILDCARD -> name(type) + " is a wildcard and does not say what is in it; name the type";
            case VARIABLE ->
                type.resolvable().resolve() == null
                        ? name(type) + " is a type variable that nothing resolves; declare a concrete type in its place"
                        : null;
            case RAW ->
                unnamed
                        ? name(type)
                                + " is used without type parameters and does not say what is in it; add them, as in List<String>"
                        : null;
            case TOO_DEEP ->
                "its type arguments are nested too deeply, or grow with each level; use a record for the inner levels";
            case MISSING_CLASS -> "the class of one of its fields is missing; add the dependency that has it";
            case NONE ->
                unnamed ? name(type) + " has a wildcard and does not say what is in it; replace the ? by a type" : null;
        };
    }

    private @Nullable String containerProblem(ValueType type, Class<?> raw) {
        if (ContainerKind.isLeftToChance(raw)) {
            return name(type)
                    + " loses its elements to the garbage collector, or compares them by identity, so members would differ; use HashMap";
        }
        if (raw.getName().equals("io.raftify.replication.StoredMap")) {
            return "a StoredMap can only be a replicated field itself; pass and return a copy of its entries, and replace"
                    + " nested maps by one StoredMap with a record key";
        }
        if (INSTEAD_OF_SEQUENCED.containsKey(raw)) {
            return name(type) + " is not among the interfaces that raftify stores; declare it as a "
                    + INSTEAD_OF_SEQUENCED.get(raw) + ", which has the same methods";
        }
        boolean concrete = raw.getName().startsWith("java.util.")
                && (raw == EnumMap.class || (ClassUtils.hasConstructor(raw) && isPubliclyCreatable(raw)));
        if (!CONTAINERS.contains(raw) && !concrete) {
            return name(type) + " is a container that cannot be created again from its elements; use List, Set, Map or"
                    + " a collection of java.util with a no-argument constructor";
        }
        return type.kind() == Kind.MAP && !ofState
                ? keyProblem(type.parts().get(0).type())
                : null;
    }

    private static boolean isPubliclyCreatable(Class<?> raw) {
        return Modifier.isPublic(raw.getModifiers()) && !Modifier.isAbstract(raw.getModifiers());
    }

    private static @Nullable String keyProblem(ValueType key) {
        Class<?> raw = key.raw();
        if (KotlinValues.wrapsScalar(raw)) {
            return keyProblem(key.content());
        }
        boolean usable = (ValueType.isScalar(raw) && !NOT_AS_KEY.contains(raw))
                || (key.kind() == Kind.CONVERTED && key.content().raw() == String.class);
        return usable
                ? null
                : name(key) + " cannot be the key of a map inside another value; use a string, number, enum, UUID or"
                        + " date, or a list of entries";
    }

    private static @Nullable String classProblem(ValueType type, Class<?> raw) {
        if (raw == Object.class) {
            return "Object does not say what is in it; for parsed JSON, such as a Map<String, Object>, keep the JSON text in a String instead, and parse it where you read it; for other values, declare their class, or an interface of your own that they implement";
        }
        if (raw.isInterface() || Modifier.isAbstract(raw.getModifiers())) {
            return name(type) + " is " + (raw.isInterface() ? "an interface" : "abstract")
                    + " and does not say which class to create; use a concrete class or a "
                    + (KotlinTypes.isKotlin(raw) ? "data class" : "record");
        }
        if (raw.isAnonymousClass()
                || (raw.isLocalClass() && !raw.isRecord())
                || (raw.isMemberClass() && !Modifier.isStatic(raw.getModifiers()))) {
            return name(type) + " is an inner class, which needs its enclosing object; make it static";
        }
        if (Throwable.class.isAssignableFrom(raw)) {
            return name(type)
                    + " is an exception, which is not stored as a value; throw it, or keep its message in a String";
        }
        if (raw.getName().startsWith("java.")
                || raw.getName().startsWith("javax.")
                || raw.getName().startsWith("jdk.")
                || raw.getName().startsWith("sun.")) {
            boolean time = Date.class.isAssignableFrom(raw) || Calendar.class.isAssignableFrom(raw);
            return name(type) + " has no form that raftify can serialize; use "
                    + (time ? "Instant or LocalDate" : "a string, a number or a record with its data");
        }
        return null;
    }

    /** Asks the mapper itself whether it can create the class and set every field. */
    private @Nullable String creationProblem(ValueType type, Class<?> raw, List<String> fields) {
        JavaType javaType = javaType(type.resolvable());
        try {
            mapper._serializationContext().findRootValueSerializer(javaType);
            ValueDeserializer<Object> reader = mapper._deserializationContext().findRootValueDeserializer(javaType);
            if (!(reader instanceof ValueInstantiator.Gettable gettable) || gettable.getValueInstantiator() == null) {
                return name(type) + " is not read by its fields, but by Jackson's "
                        + reader.getClass().getSimpleName() + "; use a record with its data";
            }
            ValueInstantiator instantiator = gettable.getValueInstantiator();
            if (KotlinTypes.isObject(raw) || KotlinTypes.isPlainData(raw)) {
                return null;
            }
            if (!instantiator.canCreateUsingDefault() && !instantiator.canCreateFromObjectWith()) {
                if (KotlinTypes.isKotlin(raw)) {
                    return name(type)
                            + " cannot be created again: use a class whose constructor parameters are all a val or var, compiled with -java-parameters";
                }
                return name(type) + " cannot be created again: make it a record, or give it a no-argument constructor"
                        + " (or one whose parameters are named like its fields, compiled with -parameters)";
            }
            List<String> lost = new ArrayList<>(fields);
            lost.removeAll(reader.getKnownPropertyNames());
            if (!lost.isEmpty()) {
                return name(type) + " would lose " + lost + " when it is read back: make the class a record,"
                        + " or give it a constructor with a parameter for each";
            }
            return null;
        } catch (JacksonException refused) {
            return name(type) + " cannot be serialized (" + refused.getOriginalMessage() + "); make it a record";
        }
    }

    JavaType javaType(ResolvableType type) {
        return JacksonTypes.of(type, mapper.getTypeFactory());
    }

    static String name(ValueType type) {
        return type.resolvable().getType() instanceof Class<?> raw ? raw.getSimpleName() : type.toString();
    }
}
