package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.format.DirectForm.UnusualException;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the commonest values without a Jackson parser or generator, which cost more than the values. Every method returns null
 * for anything else, including malformed input, and Jackson then decides.
 */
public final class CborScalars {

    /** The initial byte, and an {@code int}. */
    private static final int MAX_WRITTEN_BYTES = 1 + Integer.BYTES;

    private CborScalars() {}

    /** Arguments that are all {@code int}, {@code long}, {@code boolean} or ASCII text. */
    public static Object @Nullable [] readArray(List<Type> types, byte[] bytes) {
        for (int i = 0; i < types.size(); i++) {
            if (formOf(types.get(i)) == null) {
                return null;
            }
        }
        DirectInput in = new DirectInput(bytes);
        try {
            DirectForm.expect(in.length(DirectForm.ARRAY) == types.size());
            Object[] values = new Object[types.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = read(DirectForm.present(formOf(types.get(i))), in);
            }
            return in.remaining() == 0 ? values : null;
        } catch (UnusualException leftToJackson) {
            return null;
        }
    }

    /** One {@code int}, {@code long}, {@code boolean} or ASCII text. */
    public static @Nullable Object read(Type type, byte[] bytes) {
        DirectScalar form = formOf(type);
        if (form == null) {
            return null;
        }
        DirectInput in = new DirectInput(bytes);
        try {
            Object value = read(form, in);
            return in.remaining() == 0 ? value : null;
        } catch (UnusualException leftToJackson) {
            return null;
        }
    }

    private static Object read(DirectScalar form, DirectInput in) throws UnusualException {
        return form == DirectScalar.STRING ? in.asciiText() : form.read(in);
    }

    /** A {@code boolean}, or an {@code int} or {@code long} in the range of an {@code int}. */
    public static byte @Nullable [] write(Type type, @Nullable Object value) {
        DirectScalar form = formOf(type);
        if (form == null || form == DirectScalar.STRING || value == null) {
            return null;
        }
        if (value instanceof Long number && number != number.intValue()) {
            return null;
        }
        DirectOutput out = new DirectOutput(MAX_WRITTEN_BYTES);
        try {
            form.write(value, out);
            return out.toByteArray();
        } catch (UnusualException leftToJackson) {
            return null;
        }
    }

    private static @Nullable DirectScalar formOf(Type type) {
        if (type == int.class || type == Integer.class) {
            return DirectScalar.INT;
        }
        if (type == long.class || type == Long.class) {
            return DirectScalar.LONG;
        }
        if (type == boolean.class || type == Boolean.class) {
            return DirectScalar.BOOLEAN;
        }
        return type == String.class ? DirectScalar.STRING : null;
    }
}
