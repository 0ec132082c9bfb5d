package io.raftify.replication.graph;

import io.raftify.replication.bytecode.InitialValue;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.ChangedComponents;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.encoding.exact.RecordChecks;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.format.MissingProperties;
import io.raftify.replication.graph.Shape.Part;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Converter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Creates the objects of one class. A record by its constructor; any other by the constructor without arguments, so that a field
 * that was not written has its initial value, or by none: others may do more than to set fields.
 */
final class Blueprint {

    private static final Logger log = LoggerFactory.getLogger(Blueprint.class);

    private final Class<?> type;
    private final List<Part> parts;
    private final boolean converted;
    private final @Nullable Constructor<?> constructor;

    /** Null unless Kotlin compiled the class. */
    private final @Nullable MissingProperties missing;

    private final Set<Field> sameInitialValue = ConcurrentHashMap.newKeySet();

    Blueprint(Class<?> type, List<Part> fields) {
        this.type = type;
        this.converted = Converter.of(type) != null;
        this.parts = type.isRecord() && !converted ? inOrder(type, fields) : fields;
        this.constructor = converted ? null : ClassModel.of(type).constructor();
        this.missing = KotlinTypes.isKotlin(type) && !converted
                ? new MissingProperties(type, parts.stream().map(Part::ofObject).toList(), true)
                : null;
    }

    private static List<Part> inOrder(Class<?> type, List<Part> fields) {
        List<Part> parts = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            fields.stream()
                    .filter(part -> part.ofObject().getName().equals(component.getName()))
                    .forEach(parts::add);
        }
        return parts;
    }

    /** Whether there can be an object before its fields are known. */
    static boolean createsEmpty(Class<?> type) {
        return !type.isRecord() && Converter.of(type) == null;
    }

    /** The place of the field of that name; negative if there is none. */
    int find(String name) {
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).name().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    Part part(int place) {
        return parts.get(place);
    }

    int size() {
        return parts.size();
    }

    /**
     * Checks a field that was not written. {@link MissingProperties} checks those of Kotlin.
     *
     * @throws UnfitValueException if the constructor would give it another value on each member
     */
    void requireSameInitialValue(Part part) {
        if (constructor == null
                || type.isRecord()
                || KotlinTypes.isKotlin(part.ofObject().getDeclaringClass())) {
            return;
        }
        Field field = part.ofObject();
        if (sameInitialValue.contains(field)) {
            return;
        }
        // Two objects do not show a clock that ticks slowly.
        String source = InitialValue.clockOrChance(type, field);
        if (source != null || differsBetweenObjects(field)) {
            throw new UnfitValueException("the field " + type.getSimpleName() + "." + field.getName()
                    + " has no stored value, and its initializer "
                    + (source != null ? "uses " + source : "gives another value each time")
                    + ", so members would differ; initialize an added field with a constant, and set it in a command"
                    + " or in a constructor with parameters");
        }
        sameInitialValue.add(field);
    }

    private boolean differsBetweenObjects(Field field) {
        Object first = empty();
        Object second = empty();
        // The value may refer back to its object, whose other fields are restored.
        parts.stream()
                .map(Part::ofObject)
                .filter(other -> !other.equals(field))
                .forEach(other -> ClassModel.setField(other, second, ReflectionUtils.getField(other, first)));
        return ValueChecks.differenceBetween(
                        ReflectionUtils.getField(field, first), ReflectionUtils.getField(field, second))
                != null;
    }

    /** @param values of the fields, by their places; {@link #NOT_WRITTEN} for those that have none */
    Object create(Object[] values) {
        if (converted) {
            return ConvertedValues.fromStored(type, values[0]);
        }
        if (!type.isRecord()) {
            Object created = empty();
            fill(created, values);
            return created;
        }
        ChangedComponents.Stored watch = ChangedComponents.watch(type);
        for (int i = 0; watch != null && i < values.length; i++) {
            if (values[i] != NOT_WRITTEN) {
                watch.add(parts.get(i).ofObject(), values[i]);
            }
        }
        if (missing != null) {
            missing.complete(values);
        }
        for (int i = 0; i < values.length; i++) {
            if (values[i] == NOT_WRITTEN) {
                values[i] = nothing(parts.get(i).shape().raw());
            }
        }
        Object record = create(Objects.requireNonNull(constructor, "every record has one"), values);
        RecordChecks.afterReading(record, values);
        if (watch != null) {
            watch.compareWith(record);
        }
        return record;
    }

    /** Stands for a value that was not written. */
    static final Object NOT_WRITTEN = MissingProperties.MISSING;

    private static @Nullable Object nothing(Class<?> type) {
        if (type.isPrimitive()) {
            return java.lang.reflect.Array.get(java.lang.reflect.Array.newInstance(type, 1), 0);
        }
        return type == Optional.class ? Optional.empty() : null;
    }

    Object empty() {
        if (KotlinTypes.isObject(type)) {
            return KotlinTypes.instanceOf(type);
        }
        if (constructor != null) {
            try {
                return create(constructor);
            } catch (UnfitValueException notForThis) {
                log.trace("Created without its constructor", notForThis);
            }
        }
        return ClassModel.of(type).newInstance();
    }

    private Object create(Constructor<?> by, @Nullable Object... values) {
        try {
            return by.newInstance(values);
        } catch (InvocationTargetException thrown) {
            throw new UnfitValueException("the constructor of " + type.getName() + " rejects a stored value with "
                    + thrown.getTargetException().getClass().getName() + "; let it accept the stored values");
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(type.getName() + " cannot be created", impossible);
        }
    }

    void fill(Object object, @Nullable Object[] values) {
        if (KotlinTypes.isObject(type)) {
            return;
        }
        if (missing != null) {
            missing.complete(values);
        }
        for (int i = 0; i < values.length; i++) {
            if (values[i] != NOT_WRITTEN) {
                ClassModel.setField(parts.get(i).ofObject(), object, values[i]);
            }
        }
    }
}
