package io.raftify.replication.stored.keys;

import io.raftify.replication.encoding.UnfitValueException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * A key type without components, encoded in its natural order.
 *
 * @param tag precedes each value on disk, and must never change
 */
public record ScalarKey<T>(int tag, Class<T> type, BiConsumer<T, KeyOutput> writer, Function<KeyInput, T> reader) {

    private static final List<ScalarKey<?>> BASIC = List.of(
            new ScalarKey<>(3, String.class, (key, out) -> out.text(key), KeyInput::text),
            new ScalarKey<>(4, Long.class, (key, out) -> out.signed(key, 8), in -> in.signed(8)),
            new ScalarKey<>(5, Integer.class, (key, out) -> out.signed(key, 4), in -> (int) in.signed(4)),
            new ScalarKey<>(6, Short.class, (key, out) -> out.signed(key, 2), in -> (short) in.signed(2)),
            new ScalarKey<>(7, Byte.class, (key, out) -> out.signed(key, 1), in -> (byte) in.signed(1)),
            new ScalarKey<>(8, Character.class, (key, out) -> out.signed(key, 3), in -> (char) in.signed(3)),
            new ScalarKey<>(9, Boolean.class, (key, out) -> out.write(key ? 1 : 0), in -> in.read() != 0),
            new ScalarKey<>(10, Double.class, ScalarKey::writeDouble, ScalarKey::readDouble),
            new ScalarKey<>(11, Float.class, ScalarKey::writeDouble, in -> (float) readDouble(in)),
            new ScalarKey<>(12, BigDecimal.class, (key, out) -> out.decimal(key), KeyInput::decimal),
            new ScalarKey<>(13, BigInteger.class, ScalarKey::writeInteger, ScalarKey::readInteger),
            new ScalarKey<>(
                    14,
                    UUID.class,
                    (key, out) -> out.signed(key.getMostSignificantBits(), 8).signed(key.getLeastSignificantBits(), 8),
                    in -> new UUID(in.signed(8), in.signed(8))));

    private static final List<ScalarKey<?>> ALL =
            Stream.concat(BASIC.stream(), TimeKeys.all().stream()).toList();

    private static final Map<Class<?>, ScalarKey<?>> BY_TYPE =
            ALL.stream().collect(Collectors.toMap(ScalarKey::type, each -> each));
    private static final Map<Integer, ScalarKey<?>> BY_TAG =
            ALL.stream().collect(Collectors.toMap(ScalarKey::tag, each -> each));

    static @Nullable ScalarKey<?> of(Class<?> type) {
        return BY_TYPE.get(ClassUtils.resolvePrimitiveIfNecessary(type));
    }

    void write(Object key, KeyOutput out) {
        out.write(tag);
        writer.accept(type.cast(key), out);
    }

    public static Object read(int tag, KeyInput in) {
        ScalarKey<?> scalar = BY_TAG.get(tag);
        if (scalar == null) {
            throw new UnfitValueException("a key has the unknown type " + tag);
        }
        return scalar.reader.apply(in);
    }

    private static void writeDouble(double key, KeyOutput out) {
        long bits = Double.doubleToLongBits(key);
        out.signed(bits < 0 ? bits ^ Long.MAX_VALUE : bits, 8);
    }

    private static double readDouble(KeyInput in) {
        long bits = in.signed(8);
        return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MAX_VALUE : bits);
    }

    /** The length, negated for a negative number, and the two's complement. */
    private static void writeInteger(BigInteger key, KeyOutput out) {
        byte[] bytes = key.toByteArray();
        out.signed(key.signum() < 0 ? -bytes.length : bytes.length, 4);
        for (byte each : bytes) {
            out.write(each);
        }
    }

    private static BigInteger readInteger(KeyInput in) {
        KeyOutput bytes = new KeyOutput();
        for (long left = Math.abs(in.signed(4)); left > 0; left--) {
            bytes.write(in.read());
        }
        return new BigInteger(bytes.toByteArray());
    }
}
