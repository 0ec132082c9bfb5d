package io.raftify.storage.lmdb;

import java.lang.reflect.Field;

/** lmdbjava calls LMDB through jffi, which uses {@code sun.misc.Unsafe} even in a JVM that denies it (JEP 498). */
final class UnsafeAccess {

    /** Makes jffi access memory through JNI, which is slower. It reads this property once. */
    private static final String DISABLED = "jffi.unsafe.disabled";

    private UnsafeAccess() {}

    /** Call before jffi is initialized. */
    static void avoidIfDenied() {
        if (System.getProperty(DISABLED) == null && isDenied()) {
            System.setProperty(DISABLED, "true");
        }
    }

    /** The start of the advice for a library that failed to load; empty if {@code Unsafe} cannot be the cause. */
    static String advice() {
        return isDenied()
                ? "This JVM denies sun.misc.Unsafe: start it with -D" + DISABLED
                        + "=true or --sun-misc-unsafe-memory-access=allow. If that does not help: "
                : "";
    }

    private static boolean isDenied() {
        try {
            Class<?> type = Class.forName("sun.misc.Unsafe");
            Field instance = type.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            type.getMethod("arrayBaseOffset", Class.class).invoke(instance.get(null), byte[].class);
            return false;
        } catch (ReflectiveOperationException deniedOrRemoved) {
            return true;
        }
    }
}
