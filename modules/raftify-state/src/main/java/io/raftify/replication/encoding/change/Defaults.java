package io.raftify.replication.encoding.change;

import io.raftify.replication.bytecode.InitialValue;
import io.raftify.replication.bytecode.KotlinInitializer;
import io.raftify.replication.encoding.format.MissingProperties;
import io.raftify.replication.encoding.format.UnknownFields;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the fields within a type that get a default if stored data lacks them.
 */
@NullMarked
final class Defaults {

    private static final ClassValue<List<String>> REPLACED = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return findReplacedValues(type);
        }
    };

    private final ValueType root;

    /** A large result asks once for each of its elements. */
    private final Map<List<Object>, Boolean> kotlinDefaults = new ConcurrentHashMap<>();

    /** For a type that is serialized as a tree. */
    Defaults(ResolvableType root) {
        this.root = ValueType.of(root);
    }

    /** See {@link TypeChanges#replacedValues}. */
    static Set<String> replacedValues(List<ValueType> types) {
        return ValueType.reach(types, ValueType::partTypes)
                .filter(Defaults::hasFields)
                .flatMap(type -> REPLACED.get(type.raw()).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean hasFields(ValueType type) {
        return type.kind() == ValueType.Kind.RECORD || type.kind() == ValueType.Kind.CLASS;
    }

    private static List<String> findReplacedValues(Class<?> type) {
        List<String> values = new ArrayList<>();
        for (Field field : ClassModel.of(type).stateFields()) {
            String name = type.getSimpleName() + "." + ClassModel.storedName(field);
            InitialValue initial = InitialValue.of(type, field);
            if (initial != InitialValue.NOTHING) {
                values.add(name + UnknownFields.NULL);
            }
            if (initial == InitialValue.OTHER) {
                values.addAll(List.of(name, name + UnknownFields.EMPTY));
            }
        }
        return values;
    }

    /** Whether the field has a Kotlin default in each class that is serialized with exactly these fields. */
    boolean hasKotlinDefault(Collection<String> siblings, String name) {
        Set<String> names = Set.copyOf(siblings);
        return kotlinDefaults.computeIfAbsent(List.of(names, name), key -> findKotlinDefault(names, name));
    }

    private boolean findKotlinDefault(Set<String> names, String name) {
        List<Boolean> found = new ArrayList<>();
        ValueType.reach(List.of(root), ValueType::treeTypes)
                .filter(Defaults::hasFields)
                .map(ValueType::raw)
                .forEach(type -> {
                    List<Field> fields = ClassModel.of(type).treeFields();
                    if (fields.stream()
                            .map(ClassModel::storedName)
                            .collect(Collectors.toSet())
                            .equals(names)) {
                        fields.stream()
                                .filter(field -> ClassModel.storedName(field).equals(name))
                                .forEach(field -> found.add(hasKotlinDefault(type, field)));
                    }
                });
        return !found.isEmpty() && !found.contains(false);
    }

    /** See {@link TypeChanges#setKotlinDefaults}. */
    @SuppressWarnings("ReferenceEquality")
    static boolean setKotlinDefaults(Object into, List<Field> fields, Set<String> written) {
        Class<?> type = into.getClass();
        @Nullable Object[] values = new Object[fields.size()];
        try {
            for (int i = 0; i < values.length; i++) {
                Field field = fields.get(i);
                values[i] = written.contains(field.getName()) ? field.get(into) : MissingProperties.MISSING;
                if (values[i] == MissingProperties.MISSING
                        && (!KotlinTypes.isKotlin(field.getDeclaringClass())
                                || (field.getType().isPrimitive() && !hasKotlinDefault(type, field)))) {
                    return false;
                }
            }
            new MissingProperties(type, fields, false).complete(values);
            for (int i = 0; i < values.length; i++) {
                Field field = fields.get(i);
                field.set(
                        into,
                        values[i] != MissingProperties.MISSING
                                ? values[i]
                                : field.get(ReflectionUtils.accessibleConstructor(type)
                                        .newInstance()));
            }
            return true;
        } catch (ReflectiveOperationException | RuntimeException noUsableDefault) {
            return false;
        }
    }

    /** False for a constructor parameter without a default, although a primitive one can be restored as zero. */
    private static boolean hasKotlinDefault(Class<?> type, Field field) {
        return KotlinDetector.isKotlinReflectPresent()
                && KotlinTypes.isKotlin(field.getDeclaringClass())
                && !KotlinInitializer.of(type, field).isRequired();
    }
}
