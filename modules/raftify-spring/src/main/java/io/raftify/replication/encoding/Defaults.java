package io.raftify.replication.encoding;

import io.raftify.replication.bytecode.InitialValue;
import io.raftify.replication.bytecode.KotlinInitializer;
import io.raftify.replication.kotlin.KotlinTypes;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/**
 * Finds the fields within a type that get a default if stored data lacks them.
 *
 * @since 0.1.0
 */
@NullMarked
public final class Defaults {

    private static final ClassValue<List<String>> REPLACED = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return findReplacedValues(type);
        }
    };

    private final Function<ResolvableType, List<WrittenField>> fieldsOf;
    private final Map<Class<?>, List<WrittenField>> classes = new LinkedHashMap<>();

    /** A large result asks once for each of its elements. */
    private final Map<List<Object>, Boolean> kotlinDefaults = new ConcurrentHashMap<>();

    /** For a type that is serialized as a tree. */
    public Defaults(ResolvableType root) {
        this(root, WrittenField::of);
    }

    private Defaults(ResolvableType root, Function<ResolvableType, List<WrittenField>> fieldsOf) {
        this.fieldsOf = fieldsOf;
        collect(root, new HashSet<>());
    }

    private void collect(ResolvableType type, Set<String> seen) {
        Class<?> raw = type.toClass();
        if (EncodableTypes.isScalar(raw) || !seen.add(type.toString())) {
            return;
        }
        if (raw.isArray()) {
            collect(type.getComponentType(), seen);
        } else if (raw.getName().startsWith("java.")
                || Collection.class.isAssignableFrom(raw)
                || Map.class.isAssignableFrom(raw)) {
            Arrays.stream(type.getGenerics()).forEach(each -> collect(each, seen));
        } else if (SealedTypes.isSealed(raw)) {
            SealedTypes.typesOf(type).forEach(each -> collect(each, seen));
        } else {
            List<WrittenField> fields = fieldsOf.apply(type);
            classes.put(raw, fields);
            fields.forEach(field -> collect(field.type(), seen));
        }
    }

    /** The empty values in state of this type that would come back as a default, as {@link UnknownFields} names them. */
    public static Set<String> replacedValues(ResolvableType type) {
        Set<String> values = new TreeSet<>();
        new Defaults(type, WrittenField::all).classes.keySet().forEach(each -> values.addAll(REPLACED.get(each)));
        return values;
    }

    private static List<String> findReplacedValues(Class<?> type) {
        List<String> values = new ArrayList<>();
        for (WrittenField field : WrittenField.all(ResolvableType.forClass(type))) {
            String name = type.getSimpleName() + "." + field.name();
            InitialValue initial = InitialValue.of(type, field.field());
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
    public boolean hasKotlinDefault(Collection<String> siblings, String name) {
        Set<String> names = Set.copyOf(siblings);
        return kotlinDefaults.computeIfAbsent(List.of(names, name), key -> findKotlinDefault(names, name));
    }

    private boolean findKotlinDefault(Set<String> names, String name) {
        List<Boolean> found = new ArrayList<>();
        classes.forEach((type, fields) -> {
            if (fields.stream()
                    .map(WrittenField::name)
                    .collect(Collectors.toSet())
                    .equals(names)) {
                fields.stream()
                        .filter(field -> field.name().equals(name))
                        .forEach(field -> found.add(hasKotlinDefault(type, field.field())));
            }
        });
        return !found.isEmpty() && !found.contains(false);
    }

    /** False for a constructor parameter without a default, although a primitive one can be restored as zero. */
    public static boolean hasKotlinDefault(Class<?> type, Field field) {
        return KotlinDetector.isKotlinReflectPresent()
                && KotlinTypes.isKotlin(field.getDeclaringClass())
                && !KotlinInitializer.of(type, field).isRequired();
    }
}
