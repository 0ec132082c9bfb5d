package io.raftify.replication.encoding.format;

import io.raftify.replication.bytecode.InitialValue;
import io.raftify.replication.bytecode.KotlinInitializer;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.schema.KotlinChanges;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.kotlin.KotlinTypes.Parameter;
import io.raftify.replication.kotlin.KotlinTypes.Property;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.NumberUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.util.ClassUtil;

/**
 * Gives the properties of a Kotlin class that stored data lacks their default values. A null in a non-null property counts as
 * missing, because preview 3 restored an added property as null and stored it so. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class MissingProperties {

    /** Stands for a value that was not stored. */
    public static final Object MISSING = new Object();

    private static final String USE_CONSTANT = "give it a constant default, or make it nullable with the default null";

    private static final TypeFold<Boolean> MUTABLE =
            TypeFold.any(MissingProperties::erasedParts, MissingProperties::isMutable);

    private final Class<?> type;
    private final List<Field> fields;
    private final List<String> names;
    private final boolean inHeap;
    private final Map<Field, Boolean> rejectsNull = new ConcurrentHashMap<>();
    private final Map<Field, KotlinInitializer> initializers = new ConcurrentHashMap<>();
    private final Map<Field, Boolean> leftToConstructor = new ConcurrentHashMap<>();
    private final Map<Field, Boolean> startsEmpty = new ConcurrentHashMap<>();
    private final SingletonSupplier<Optional<List<Parameter>>> primary;
    private final SingletonSupplier<Optional<String>> usedMutable;

    /**
     * @param fields accessible, in the order of the values
     * @param inHeap whether the objects are heap state, which changes between the snapshots that members restore
     */
    public MissingProperties(Class<?> type, List<Field> fields, boolean inHeap) {
        this.type = type;
        this.fields = fields;
        this.names = fields.stream().map(Field::getName).toList();
        this.inHeap = inHeap;
        this.primary = SingletonSupplier.of(() -> Optional.ofNullable(KotlinTypes.primaryConstructorOf(type))
                .filter(all -> all.stream().allMatch(each -> each.hasDefault() || names.contains(each.name()))));
        this.usedMutable = SingletonSupplier.of(this::findUsedMutable);
    }

    /** Stored objects reach the constructor only as arguments, and each function that it calls on itself can reach all of them. */
    private Optional<String> findUsedMutable() {
        Set<String> used = KotlinInitializer.usedByConstructor(type);
        return primary.obtain().orElse(List.of()).stream()
                .map(Parameter::name)
                .filter(name -> used.contains(name) || used.contains(KotlinInitializer.THIS))
                .filter(name -> inHeap && names.contains(name) && holdsMutable(fields.get(names.indexOf(name))))
                .findFirst();
    }

    /**
     * Replaces the missing values of Kotlin properties. Those of a Java superclass stay {@link #MISSING}, as do those
     * that the class's constructor without parameters sets.
     *
     * @throws UnfitValueException if a property has no default, or one that may differ between members
     */
    public void complete(@Nullable Object[] values) {
        BitSet computed = null;
        for (int i = 0; i < values.length; i++) {
            Field field = fields.get(i);
            if (values[i] != MISSING) {
                KotlinChanges.check(field, values[i]);
            }
            if ((values[i] == MISSING && KotlinTypes.isKotlin(field.getDeclaringClass()))
                    || (values[i] == null && rejectsNull.computeIfAbsent(field, MissingProperties::isNonNull))) {
                if (leftToConstructor.computeIfAbsent(field, this::isLeftToConstructor)) {
                    values[i] = MISSING;
                    continue;
                }
                values[i] = withoutConstructor(field);
                if (values[i] == MISSING) {
                    computed = computed != null ? computed : new BitSet();
                    computed.set(i);
                }
            }
        }
        if (computed != null) {
            compute(computed, values);
        }
    }

    static boolean isNonNull(Field field) {
        if (!KotlinDetector.isKotlinReflectPresent()) {
            // A member with kotlin-reflect would replace the null, so this one must not keep it.
            return KotlinTypes.isKotlin(field.getDeclaringClass()) && KotlinInitializer.isMarkedNotNull(field);
        }
        Property property = KotlinTypes.propertyOf(field);
        return property != null && !property.acceptsNull();
    }

    /** Such a constructor gives each object the same first value, unless that may refer to a mutable object that is then replaced. */
    private boolean isLeftToConstructor(Field field) {
        boolean hasNoParameters = KotlinDetector.isKotlinReflectPresent()
                ? primary.obtain().filter(List::isEmpty).isPresent()
                : Stream.of(type.getDeclaredConstructors()).allMatch(each -> each.getParameterCount() == 0);
        return hasNoParameters
                && KotlinInitializer.hasDeterministicConstructor(type)
                && KotlinInitializer.of(type, field).dependencies().stream()
                        .noneMatch(name -> names.contains(name) && holdsMutable(fields.get(names.indexOf(name))));
    }

    /** The default, or {@link #MISSING} if the constructor has to compute it. */
    private @Nullable Object withoutConstructor(Field field) {
        if (!KotlinDetector.isKotlinReflectPresent()) {
            if (startsEmpty.computeIfAbsent(
                    field, each -> InitialValue.of(type, each) == InitialValue.NOTHING && !isNonNull(each))) {
                return nothing(field);
            }
            throw unfit(field, "its default cannot be found; " + KotlinTypes.ADD_REFLECT);
        }
        KotlinInitializer initializer = initializers.computeIfAbsent(field, this::checkedInitializer);
        if (initializer.isRequired() || !initializer.isAssigned()) {
            return nothing(field);
        }
        Object constant = initializer.constant();
        Class<?> boxed = ClassUtils.resolvePrimitiveIfNecessary(field.getType());
        if (constant instanceof Integer number && boxed == Boolean.class) {
            return number != 0;
        }
        if (constant instanceof Integer number && Number.class.isAssignableFrom(boxed)) {
            return NumberUtils.convertNumberToTargetClass(number, boxed.asSubclass(Number.class));
        }
        return boxed.isInstance(constant) ? constant : MISSING;
    }

    private static @Nullable Object nothing(Field field) {
        if (field.getType().isPrimitive()) {
            return ClassUtil.defaultValue(field.getType());
        }
        return field.getType() == Optional.class ? Optional.empty() : null;
    }

    private KotlinInitializer checkedInitializer(Field field) {
        KotlinInitializer initializer;
        String nondeterminism;
        try {
            initializer = KotlinInitializer.of(type, field);
            nondeterminism = initializer.nondeterminism();
        } catch (UnknownReachException unknown) {
            throw unfit(field, "its default cannot be checked, because " + unknown.getMessage() + "; " + USE_CONSTANT);
        }
        Property property = KotlinTypes.propertyOf(field);
        // A primitive is zero, as in Java and in preview 3.
        boolean hasEmptyValue = field.getType() == Optional.class
                || (property != null
                        && (property.nullable() || (field.getType().isPrimitive() && property.valueClass() == null)));
        if (initializer.isRequired() && !hasEmptyValue) {
            throw unfit(
                    field,
                    "has no default; give it one, make it nullable, or, if it was renamed, mark it @Formerly with its"
                            + " original name");
        }
        if (nondeterminism != null) {
            throw unfit(
                    field, "its default is not deterministic, because it uses " + nondeterminism + "; " + USE_CONSTANT);
        }
        for (String name : initializer.dependencies()) {
            Field other = names.contains(name) ? fields.get(names.indexOf(name)) : null;
            if (other == null || (inHeap && (!Modifier.isFinal(other.getModifiers()) || holdsMutable(other)))) {
                throw unfit(
                        field,
                        "its default depends on '" + name + "', which "
                                + (other == null ? "is not stored" : "can change") + "; " + USE_CONSTANT);
            }
        }
        return initializer;
    }

    private static boolean holdsMutable(Field field) {
        ResolvableType declared = ResolvableType.forField(field);
        return KotlinTypes.isReadOnlyCollection(field)
                ? Stream.of(declared.getGenerics()).anyMatch(each -> MUTABLE.apply(ValueType.of(each.toClass())))
                : MUTABLE.apply(ValueType.of(declared.toClass()));
    }

    private static boolean isMutable(ValueType type) {
        return switch (type.kind()) {
            case SCALAR, ENUM -> false;
            case ARRAY, COLLECTION, MAP, CONVERTED -> true;
            default ->
                ClassModel.of(type.raw()).stateFields().stream()
                        .anyMatch(field -> !Modifier.isFinal(field.getModifiers()));
        };
    }

    /** It ignores type arguments, as released versions do, because all members must accept the same stored data. */
    private static List<ValueType> erasedParts(ValueType type) {
        if (ValueType.isScalar(type.raw()) || isMutable(type)) {
            return List.of();
        }
        return Stream.<Class<?>>concat(
                        SealedTypes.typesOf(type.resolvable()).map(ResolvableType::toClass),
                        ClassModel.of(type.raw()).stateFields().stream()
                                .filter(field -> !KotlinTypes.isReadOnlyCollection(field))
                                .map(Field::getType))
                .map(ValueType::of)
                .toList();
    }

    /** Constructs a second object from the stored values, and takes the missing ones from it. */
    private void compute(BitSet missing, @Nullable Object[] values) {
        Field first = fields.get(missing.nextSetBit(0));
        usedMutable.obtain().ifPresent(name -> {
            throw unfit(
                    first,
                    "computing its default would run the constructor again, which may change '" + name
                            + "'; use a string or number literal as the default, or make it nullable without one");
        });
        Object model = construct(first, values);
        for (int i = missing.nextSetBit(0); i >= 0; i = missing.nextSetBit(i + 1)) {
            Field field = fields.get(i);
            for (String name : Objects.requireNonNull(initializers.get(field)).dependencies()) {
                int other = names.indexOf(name);
                if (!missing.get(other)
                        && ValueChecks.differenceBetween(
                                        values[other], ReflectionUtils.getField(fields.get(other), model))
                                != null) {
                    throw unfit(
                            field,
                            "its default depends on '" + name
                                    + "', which the constructor does not set to the stored value; " + USE_CONSTANT);
                }
            }
            values[i] = ReflectionUtils.getField(field, model);
        }
    }

    private Object construct(Field wanted, @Nullable Object[] values) {
        List<Parameter> parameters = primary.obtain().orElse(List.of());
        List<Class<?>> types = new ArrayList<>();
        List<@Nullable Object> arguments = new ArrayList<>();
        int[] omitted = new int[(parameters.size() + Integer.SIZE - 1) / Integer.SIZE];
        for (Parameter parameter : parameters) {
            int place = names.indexOf(parameter.name());
            Object value = place >= 0 ? values[place] : MISSING;
            if (value == MISSING) {
                if (!parameter.hasDefault()) {
                    throw unfit(place >= 0 ? fields.get(place) : wanted, "has no default; give it one");
                }
                omitted[types.size() / Integer.SIZE] |= 1 << (types.size() % Integer.SIZE);
                value = parameter.type().isPrimitive() ? ClassUtil.defaultValue(parameter.type()) : null;
            }
            types.add(parameter.type());
            arguments.add(value);
        }
        try {
            if (parameters.stream().anyMatch(Parameter::hasDefault)) {
                // The constructor that Kotlin's own callers use to omit arguments.
                for (int mask : omitted) {
                    types.add(int.class);
                    arguments.add(mask);
                }
                types.add(Class.forName("kotlin.jvm.internal.DefaultConstructorMarker", false, type.getClassLoader()));
                arguments.add(null);
            }
            return ReflectionUtils.accessibleConstructor(type, types.toArray(Class<?>[]::new))
                    .newInstance(arguments.toArray());
        } catch (InvocationTargetException thrown) {
            ValueChecks.rethrowIfOfThisMember(thrown.getTargetException());
            throw unfit(
                    wanted,
                    "the constructor that computes its default rejects the stored values with "
                            + thrown.getTargetException().getClass().getName() + "; let it accept them");
        } catch (ReflectiveOperationException | IllegalArgumentException unusable) {
            throw unfit(
                    wanted,
                    "its default cannot be computed; declare each parameter of the primary constructor as a val or var");
        }
    }

    private UnfitValueException unfit(Field field, String problem) {
        return new UnfitValueException("the property " + type.getSimpleName() + "." + field.getName()
                + " has no stored value, and " + problem);
    }
}
