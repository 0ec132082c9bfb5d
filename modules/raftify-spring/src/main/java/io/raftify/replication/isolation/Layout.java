package io.raftify.replication.isolation;

import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Constants;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** The instance fields of one class, including inherited ones. */
final class Layout {

    /** A field. A protected field of the JDK, such as the source of an event, is only accessible through a handle. */
    record Slot(Field field, @Nullable VarHandle handle, Declared type) {

        @Nullable Object get(Object owner) throws IllegalAccessException {
            return handle != null ? handle.get(owner) : field.get(owner);
        }

        void set(Object owner, @Nullable Object value) throws IllegalAccessException {
            if (handle != null) {
                handle.set(owner, value);
            } else {
                field.set(owner, value);
            }
        }
    }

    final List<Slot> slots = new ArrayList<>();

    /** The nearest superclass whose fields are inaccessible; null if the slots are all that an object has. */
    final @Nullable Class<?> closedSuperclass;

    /** Whether an object of this class can itself be mutable state. */
    final boolean mutableState;

    private final Set<Object> constants = Collections.newSetFromMap(new IdentityHashMap<>());

    Layout(Class<?> type, StateTypes state) {
        Class<?> closed = null;
        ClassModel model = ClassModel.of(type);
        for (Field field : type.isRecord() ? model.components() : model.instanceFields()) {
            if (!add(field, type, state) && closed == null) {
                closed = field.getDeclaringClass();
            }
        }
        this.closedSuperclass = closed;
        this.mutableState = state.includes(type)
                && slots.stream()
                        .anyMatch(slot -> !Modifier.isFinal(slot.field().getModifiers()));
        if (!state.includes(type)) {
            findConstants(type);
        }
    }

    private boolean add(Field field, Class<?> type, StateTypes state) {
        Class<?> owner = field.getDeclaringClass();
        boolean jdk = ClassModel.isJdk(owner);
        // The JDK's abstract collections only cache views and count modifications.
        if (jdk && owner.getName().startsWith("java.util.Abstract")) {
            return true;
        }
        boolean accessible = !jdk && field.trySetAccessible();
        VarHandle handle = accessible ? null : handleOf(field, type);
        if (!accessible && handle == null) {
            return false;
        }
        slots.add(new Slot(field, handle, Declared.of(ResolvableType.forField(field, type), state)));
        return true;
    }

    private static @Nullable VarHandle handleOf(Field field, Class<?> type) {
        int modifiers = field.getModifiers();
        if (!Modifier.isProtected(modifiers) || Modifier.isFinal(modifiers) || Nodes.isContainer(type)) {
            return null;
        }
        try {
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                    .findVarHandle(type, field.getName(), field.getType());
        } catch (ReflectiveOperationException closedModule) {
            return null;
        }
    }

    private void findConstants(Class<?> type) {
        for (Field field : type.getDeclaredFields()) {
            int modifiers = field.getModifiers();
            if (Modifier.isStatic(modifiers)
                    && Modifier.isFinal(modifiers)
                    && field.getType().isAssignableFrom(type)
                    && field.trySetAccessible()) {
                constants.add(ReflectionUtils.getField(field, null));
            }
        }
    }

    /** Callers may compare a constant such as {@code Result.EMPTY} by identity. */
    boolean isConstant(Object value) {
        return constants.contains(value) || Constants.tagOf(value) != 0;
    }

    @Nullable Object[] read(Object owner) throws IllegalAccessException {
        @Nullable Object[] values = new Object[slots.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = slots.get(i).get(owner);
        }
        return values;
    }

    void write(Object owner, @Nullable Object[] values) throws IllegalAccessException {
        for (int i = 0; i < slots.size(); i++) {
            slots.get(i).set(owner, values[i]);
        }
    }
}
