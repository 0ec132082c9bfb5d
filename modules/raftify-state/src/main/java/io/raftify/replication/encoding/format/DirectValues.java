package io.raftify.replication.encoding.format;

import io.raftify.annotation.Added;
import io.raftify.replication.encoding.JacksonTypes;
import io.raftify.replication.encoding.format.DirectForm.UnusualException;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JacksonException;

/**
 * Writes and reads the values of one type without a Jackson generator or parser, with the same bytes and the same objects. It handles
 * only {@linkplain DirectScalar common scalars}, enums, and lists and Java records of such values. Both methods return null for anything
 * else, including malformed input, and Jackson then decides. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class DirectValues {

    /** The components of a record that are left out while they are null. It must match the writer whose bytes are wanted. */
    public enum Omitted {
        NONE,
        /** As in the rows of a stored map. */
        ADDED,
        /** As with {@link CborFormat#withoutAbsentFields()}. */
        ALL;

        boolean includes(Field field) {
            return this == ALL || (this == ADDED && field.isAnnotationPresent(Added.class));
        }
    }

    /** Enough for a number, an ID or a time. */
    private static final int SCALAR_BYTES = 32;

    /** Built at the first value, because a large model is rarely used as a whole. */
    private final SingletonSupplier<Optional<DirectForm>> form;

    public DirectValues(CborFormat format, ResolvableType type, Omitted omitted) {
        this.form = SingletonSupplier.of(() -> formOf(format, type, omitted));
    }

    private static Optional<DirectForm> formOf(CborFormat format, ResolvableType type, Omitted omitted) {
        try {
            DirectForm.expect(format.supports(ValueType.of(type)));
            return Optional.of(new DirectForms(format, omitted)
                    .of(JacksonTypes.of(type, format.mapper().getTypeFactory())));
        } catch (UnusualException | JacksonException leftToJackson) {
            return Optional.empty();
        }
    }

    /** Null if the type has no direct form. */
    @Nullable DirectForm form() {
        return form.obtain().orElse(null);
    }

    /** The bytes that Jackson writes, or null. */
    public byte @Nullable [] write(@Nullable Object value) {
        DirectForm root = form();
        if (root == null || value == null) {
            return null;
        }
        try {
            DirectOutput out = root instanceof DirectScalar ? new DirectOutput(SCALAR_BYTES) : new DirectOutput();
            root.write(value, out);
            return out.toByteArray();
        } catch (UnusualException leftToJackson) {
            return null;
        }
    }

    /** The value that Jackson reads, or null. */
    public @Nullable Object read(byte[] bytes) {
        DirectForm root = form();
        if (root == null) {
            return null;
        }
        try {
            DirectInput in = new DirectInput(bytes);
            Object value = root.read(in);
            return in.remaining() == 0 ? value : null;
        } catch (UnusualException leftToJackson) {
            return null;
        }
    }
}
