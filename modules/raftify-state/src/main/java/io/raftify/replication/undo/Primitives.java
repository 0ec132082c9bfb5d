package io.raftify.replication.undo;

import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;

/** Reads and writes a primitive field as 64 bits, without boxing it on the way in. */
final class Primitives {

    private Primitives() {}

    static long read(Field field, Object owner) {
        Class<?> type = field.getType();
        try {
            if (type == boolean.class) {
                return field.getBoolean(owner) ? 1 : 0;
            } else if (type == double.class || type == float.class) {
                return Double.doubleToRawLongBits(field.getDouble(owner));
            }
            return field.getLong(owner);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static void write(Field field, Object owner, long bits) {
        ClassModel.setField(field, owner, box(field.getType(), bits));
    }

    private static Object box(Class<?> type, long bits) {
        if (type == long.class) {
            return bits;
        } else if (type == int.class) {
            return (int) bits;
        } else if (type == boolean.class) {
            return bits != 0;
        } else if (type == double.class) {
            return Double.longBitsToDouble(bits);
        } else if (type == float.class) {
            return (float) Double.longBitsToDouble(bits);
        } else if (type == char.class) {
            return (char) bits;
        } else if (type == short.class) {
            return (short) bits;
        }
        return (byte) bits;
    }
}
