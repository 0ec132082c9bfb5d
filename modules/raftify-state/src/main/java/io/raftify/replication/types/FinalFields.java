package io.raftify.replication.types;

import java.lang.reflect.Field;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Restoring or copying an object sets its final fields, which a JVM can deny from JDK 26 on (JEP 500). */
final class FinalFields {

    private static final String ACTION = "Start the JVM with --enable-final-field-mutation=ALL-UNNAMED.";

    private FinalFields() {}

    private static final class Probe {
        @SuppressWarnings("unused") // Set by reflection.
        private final Object value = new Object();
    }

    /** See {@link ClassModel#setField}. */
    static void set(Field field, Object owner, @Nullable Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException denied) {
            IllegalAccessError error = new IllegalAccessError("The JVM does not allow the final field "
                    + field.getDeclaringClass().getName() + "." + field.getName() + " to be restored. " + ACTION);
            error.initCause(denied);
            throw error;
        }
    }

    /** Returns null if this JVM allows final fields to be set. */
    static @Nullable String warning() {
        return warning(new Probe());
    }

    static @Nullable String warning(Object probe) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(probe.getClass(), "value"));
        field.setAccessible(true);
        try {
            field.set(probe, null);
            return null;
        } catch (IllegalAccessException denied) {
            return "This JVM denies setting final fields, so state, arguments, results and exceptions that have one cannot be"
                    + " restored or copied, unless they are records. " + ACTION;
        }
    }
}
