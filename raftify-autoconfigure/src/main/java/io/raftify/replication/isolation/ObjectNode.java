package io.raftify.replication.isolation;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.Objenesis;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/** An object that is copied field by field. No constructor runs, except that of a record, whose fields cannot be set. */
final class ObjectNode extends Node {

    private static final Objenesis OBJENESIS = new SpringObjenesis();

    private static final ClassValue<Constructor<?>> CANONICAL = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> record) {
            RecordComponent[] components = record.getRecordComponents();
            Class<?>[] types = new Class<?>[components.length];
            Arrays.setAll(types, i -> components[i].getType());
            try {
                return ReflectionUtils.accessibleConstructor(record, types);
            } catch (NoSuchMethodException impossible) {
                throw new IllegalStateException(record + " has no canonical constructor", impossible);
            }
        }
    };

    private final Layout layout;

    ObjectNode(Object original, Layout layout) throws IllegalAccessException {
        super(original, layout.mutableState, layout.read(original));
        this.layout = layout;
    }

    @Override
    Declared typeOf(int part) {
        return layout.slots.get(part).type();
    }

    @Override
    @Nullable Object allocate() throws IllegalAccessException {
        Class<?> type = original.getClass();
        if (type.isHidden()) {
            throw new NotCopyableException(Nodes.LAMBDA);
        }
        if (layout.closedSuperclass != null) {
            throw new NotCopyableException(type.getName() + " inherits private fields from "
                    + layout.closedSuperclass.getName() + "; return a record or a collection of java.util");
        }
        if (type.isRecord()) {
            return null;
        }
        Object allocated = OBJENESIS.newInstance(type);
        // In a cycle, a hash code may be computed before the parts are copied.
        layout.write(allocated, parts);
        return allocated;
    }

    @Override
    Object build(@Nullable Object[] copiedParts, boolean replaced) throws ReflectiveOperationException {
        if (original instanceof Record) {
            return buildRecord(copiedParts);
        }
        Object allocated = Objects.requireNonNull(copy);
        if (replaced) {
            layout.write(allocated, copiedParts);
        }
        return allocated;
    }

    private Object buildRecord(@Nullable Object[] components) throws ReflectiveOperationException {
        Object record = CANONICAL.get(original.getClass()).newInstance(components);
        @Nullable Object[] stored = layout.read(record);
        for (int i = 0; i < stored.length; i++) {
            // A component that is not even equal to its copy has no equals to check a defensive copy with.
            if (!Objects.deepEquals(stored[i], components[i]) && Objects.deepEquals(components[i], parts[i])) {
                throw new NotCopyableException("the constructor of "
                        + original.getClass().getName() + " changes the component '"
                        + layout.slots.get(i).field().getName() + "' each time; move that step to a factory method");
            }
        }
        return record;
    }
}
