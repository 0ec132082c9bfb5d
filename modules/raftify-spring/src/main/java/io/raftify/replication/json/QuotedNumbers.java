package io.raftify.replication.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.util.JsonGeneratorDelegate;

/** Writes as strings the numbers whose type has more precision than a double, whichever serializer writes them. */
final class QuotedNumbers extends JsonGeneratorDelegate {

    QuotedNumbers(JsonGenerator delegate) {
        super(delegate, false);
    }

    @Override
    public JsonGenerator writeNumber(long value) {
        return writeString(Long.toString(value));
    }

    @Override
    public JsonGenerator writeNumber(@Nullable BigInteger value) {
        return value == null ? writeNull() : writeString(value.toString());
    }

    @Override
    public JsonGenerator writeNumber(@Nullable BigDecimal value) {
        if (value == null) {
            return writeNull();
        }
        // Jackson's own limit: beyond it, the plain form would be huge.
        boolean plain =
                isEnabled(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN) && Math.abs((long) value.scale()) < 10_000;
        return writeString(plain ? value.toPlainString() : value.toString());
    }

    @Override
    public JsonGenerator writeNumber(@Nullable String encoded) {
        return encoded == null ? writeNull() : writeString(encoded);
    }

    @Override
    public JsonGenerator writeArray(long[] array, int offset, int length) {
        writeStartArray(array, length);
        for (int i = offset; i < offset + length; i++) {
            writeNumber(array[i]);
        }
        return writeEndArray();
    }
}
