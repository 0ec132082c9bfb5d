package io.raftify.replication.codec;

import io.raftify.replication.CommandCodec;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.encoding.ArgumentBounds;
import io.raftify.replication.encoding.CborFormat;
import io.raftify.replication.encoding.Defaults;
import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.SameValue;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.ValueChecks;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** Writes a call as a CBOR array of its arguments, and a result as one CBOR value. */
public final class CborCommandCodec implements CommandCodec {

    public static final String ID = "cbor";

    private final CborFormat format;
    private final CborFormat bounded;
    private final CborFormat strict;
    private final Supplier<CborFormat> inWrittenOrder;

    /** Built once per type: finding writer and reader costs more than using them. */
    private final Map<Type, Values> values = new ConcurrentHashMap<>();

    private final Map<Type, Defaults> defaults = new ConcurrentHashMap<>();

    public CborCommandCodec(CborFormat format) {
        this.format = format;
        this.bounded = format.forArguments();
        this.strict = format.withoutCoercions();
        this.inWrittenOrder = SingletonSupplier.of(format::inWrittenOrder);
    }

    @Override
    public String id() {
        return ID;
    }

    @Override
    public Optional<String> problemWith(Type type) {
        return format.problemWith(ResolvableType.forType(type));
    }

    @Override
    public byte[] encodeCall(ReplicatedMethod method, @Nullable Object[] arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(64);
        List<Type> types = method.argumentTypes();
        int argument = 0;
        try (JsonGenerator generator = bounded.mapper().createGenerator(out)) {
            generator.writeStartArray(null, types.size());
            for (; argument < types.size(); argument++) {
                values(types.get(argument)).argumentWriter().writeValue(generator, arguments[argument]);
            }
            generator.writeEndArray();
        } catch (StreamConstraintsException tooDeep) {
            throw new IllegalArgumentException(
                    "Argument " + (argument + 1) + " of " + method + " cannot be encoded: more than "
                            + ArgumentBounds.LEVELS + " records and collections are within each other",
                    tooDeep);
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(
                    "Argument " + (argument + 1) + " of " + method + " cannot be encoded: " + reason(failure), failure);
        }
        return out.toByteArray();
    }

    @Override
    public @Nullable Object[] decodeCall(ReplicatedMethod method, byte[] payload) {
        List<Type> types = method.argumentTypes();
        Object[] scalars = CborScalars.readArray(types, payload);
        if (scalars != null) {
            return scalars;
        }
        @Nullable Object[] arguments = new @Nullable Object[types.size()];
        checkTags("The arguments", method, payload);
        int argument = 0;
        try (JsonParser parser = format.mapper().createParser(payload)) {
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                throw new Mismatch("The arguments of " + method + " are not an array");
            }
            for (; argument < types.size(); argument++) {
                if (parser.nextToken() == JsonToken.END_ARRAY) {
                    throw new Mismatch(
                            "Only " + argument + " of " + types.size() + " arguments of " + method + " are there");
                }
                arguments[argument] = values(types.get(argument)).reader().readValue(parser);
            }
            if (parser.nextToken() != JsonToken.END_ARRAY) {
                throw new Mismatch("More than the " + types.size() + " arguments of " + method + " are there");
            }
        } catch (Mismatch refused) {
            throw refused;
        } catch (RuntimeException failure) {
            // Not Jackson's own exception alone: malformed bytes reach states that it calls impossible.
            throw new IllegalArgumentException(
                    // This member's log and health show it; the cause, with the value, is for the caller alone.
                    "Argument " + (argument + 1) + " of " + method + " cannot be decoded: " + Redacted.reason(failure),
                    failure);
        }
        return arguments;
    }

    /** @throws IllegalArgumentException if an argument was decoded as another value */
    static void requireSameArguments(
            ReplicatedMethod method, @Nullable Object[] given, @Nullable Object[] decoded, Codecs.Tolerance tolerance) {
        for (int i = 0; i < decoded.length; i++) {
            try {
                ValueChecks.requireSame(given[i], decoded[i]);
            } catch (UnfitValueException changed) {
                Object original = given[i];
                Object copy = decoded[i];
                if (original != null && copy != null && tolerance.accepts(method, i, original, copy)) {
                    continue;
                }
                throw new IllegalArgumentException(
                        "Argument " + (i + 1) + " of " + method + " would not arrive as it is: " + changed.getMessage(),
                        changed);
            }
        }
    }

    /** Why the encoded result would be decoded as another value, as a clause; empty if it would not. */
    public String problemWithResult(ReplicatedMethod method, @Nullable Object result, byte[] payload) {
        if (ValueChecks.isAlwaysExact(result) || method.resultType() == void.class) {
            return "";
        }
        try {
            ValueChecks.requireRoundTrip(result, values(method.resultType()).reader(), payload);
            return "";
        } catch (UnfitValueException changed) {
            return String.valueOf(changed.getMessage());
        }
    }

    /** Decodes a result that has lost a comparator. Empty unless it then is serialized exactly as before. */
    public Optional<Object> decodeResultInWrittenOrder(ReplicatedMethod method, byte[] payload) {
        try {
            CborFormat.check(payload);
            Object value = inWrittenOrder
                    .get()
                    .reader(ResolvableType.forType(method.resultType()))
                    .readValue(payload);
            return Arrays.equals(encodeResult(method, value), payload) ? Optional.ofNullable(value) : Optional.empty();
        } catch (RuntimeException otherProblem) {
            // The caller reports the problem that it knows already.
            return Optional.empty();
        }
    }

    @Override
    public byte[] encodeResult(ReplicatedMethod method, @Nullable Object result) {
        if (method.resultType() == void.class) {
            return new byte[0];
        }
        byte[] scalar = CborScalars.write(method.resultType(), result);
        if (scalar != null) {
            return scalar;
        }
        try {
            return values(method.resultType()).writer().writeValueAsBytes(result);
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(
                    "The result of " + method + " cannot be encoded: " + reason(failure), failure);
        }
    }

    @Override
    public @Nullable Object decodeResult(ReplicatedMethod method, byte[] payload) {
        if (method.resultType() == void.class) {
            return null;
        }
        Object scalar = CborScalars.read(method.resultType(), payload);
        if (scalar != null) {
            return scalar;
        }
        checkTags("The result", method, payload);
        try {
            return values(method.resultType()).reader().readValue(payload);
        } catch (RuntimeException failure) {
            throw new IllegalArgumentException(
                    "The result of " + method + " cannot be decoded: " + reason(failure), failure);
        }
    }

    @Override
    public @Nullable Object decodeResultOfAnotherForm(ReplicatedMethod method, byte[] payload) {
        Type type = method.resultType();
        if (type == void.class) {
            return null;
        }
        checkTags("The result", method, payload);
        try {
            Object value = strict.reader(ResolvableType.forType(type)).readValue(payload);
            if (SameValue.holds(
                    format.readTree(payload),
                    format.readTree(values(type).writer().writeValueAsBytes(value)),
                    defaults.computeIfAbsent(type, each -> new Defaults(ResolvableType.forType(each)))
                            ::hasKotlinDefault)) {
                return value;
            }
        } catch (RuntimeException failure) {
            throw new IllegalArgumentException(
                    "The result of " + method + " cannot be decoded: " + reason(failure), failure);
        }
        throw new IllegalArgumentException("The result of " + method + " was written as another type, and a "
                + type.getTypeName() + " does not hold it");
    }

    private static void checkTags(String what, ReplicatedMethod method, byte[] payload) {
        try {
            CborFormat.check(payload);
        } catch (IllegalArgumentException tooMany) {
            throw new IllegalArgumentException(
                    what + " of " + method + " cannot be decoded: " + tooMany.getMessage(), tooMany);
        }
    }

    private Values values(Type type) {
        return values.computeIfAbsent(type, this::find);
    }

    private Values find(Type type) {
        ResolvableType resolvable = ResolvableType.forType(type);
        return new Values(format.writer(resolvable), bounded.writer(resolvable), format.reader(resolvable));
    }

    private static String reason(RuntimeException failure) {
        String message = failure instanceof JacksonException known ? known.getOriginalMessage() : failure.toString();
        return message != null ? message : failure.getClass().getSimpleName();
    }

    /** Says all that is to be said already. */
    private static final class Mismatch extends IllegalArgumentException {

        Mismatch(String message) {
            super(message);
        }
    }

    private record Values(ObjectWriter writer, ObjectWriter argumentWriter, ObjectReader reader) {}
}
