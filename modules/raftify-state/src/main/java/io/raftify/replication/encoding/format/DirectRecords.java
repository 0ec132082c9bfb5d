package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.JacksonTypes;
import io.raftify.replication.encoding.format.DirectForm.UnusualException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JacksonException;

/**
 * Writes and reads the records of one type without a Jackson generator or parser, with the same bytes and the same objects. It handles
 * only Java records of {@linkplain DirectScalar common scalars}, enums, lists and such records. Both methods return null for anything
 * else, including malformed input, and Jackson then decides. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class DirectRecords {

    /** Built at the first value, because a large model is rarely used as a whole. */
    private final SingletonSupplier<Optional<DirectForm>> form;

    /** Takes the {@linkplain CborFormat#forState() format of state}. */
    public DirectRecords(CborFormat format, ResolvableType type) {
        this.form = SingletonSupplier.of(() -> formOf(format, type));
    }

    private static Optional<DirectForm> formOf(CborFormat format, ResolvableType type) {
        try {
            DirectForm.expect(type.toClass().isRecord());
            return Optional.of(new DirectForms(format)
                    .of(JacksonTypes.of(type, format.mapper().getTypeFactory())));
        } catch (UnusualException | JacksonException leftToJackson) {
            return Optional.empty();
        }
    }

    /** The bytes that the writer of a stored map's rows gives, or null. */
    public byte @Nullable [] write(Object value) {
        DirectForm root = form.obtain().orElse(null);
        if (root == null) {
            return null;
        }
        try {
            DirectOutput out = new DirectOutput();
            root.write(value, out);
            return out.toByteArray();
        } catch (UnusualException leftToJackson) {
            return null;
        }
    }

    /** The record that the format's reader gives, or null. */
    public @Nullable Object read(byte[] bytes) {
        DirectForm root = form.obtain().orElse(null);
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
