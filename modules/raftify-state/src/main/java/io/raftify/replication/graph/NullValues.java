package io.raftify.replication.graph;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.dataformat.cbor.CBORGenerator;
import tools.jackson.dataformat.cbor.CBORParser;

/**
 * Distinguishes an empty optional value from null, although both are serialized as CBOR null. The null reference gets a tag, which
 * preview 2 ignores. That release wrote no tag, so its nulls are read as empty, the usual case.
 */
final class NullValues {

    /** Does not change the meaning of a value for other readers (RFC 8949, section 3.4.6). */
    private static final int TAG = 55_799;

    private static final Map<Class<?>, Object> EMPTY = Map.of(
            Optional.class,
            Optional.empty(),
            OptionalInt.class,
            OptionalInt.empty(),
            OptionalLong.class,
            OptionalLong.empty(),
            OptionalDouble.class,
            OptionalDouble.empty());

    private NullValues() {}

    static void write(Shape shape, JsonGenerator out) {
        if (shape.isValue() && EMPTY.containsKey(shape.raw())) {
            ((CBORGenerator) ((JsonGeneratorDelegate) out).delegate()).writeTag(TAG);
        }
        out.writeNull();
    }

    /** The value of the parser's current token, which is null. */
    static @Nullable Object read(Shape shape, JsonParser in) {
        return ((CBORParser) in).getCurrentTag() == TAG ? null : EMPTY.get(shape.raw());
    }
}
