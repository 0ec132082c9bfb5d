package io.raftify.replication.encoding.format;

import java.math.BigDecimal;
import java.math.BigInteger;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * What no honest caller sends, and what a command chokes on that only adds it up: {@code 1e300000000} has five bytes in the
 * log, and its sum with 1 has 300 million digits on every member. Only held against arguments as they are written: a command
 * may come to larger values, and entries that are in the log stay readable.
 *
 * <p>Texts, collections and arrays are bounded by the size of the command.
 */
final class ArgumentBounds {

    /** How many records, collections and maps may be within each other. */
    public static final int LEVELS = 100;

    /** Of a {@code BigInteger} or {@code BigDecimal}; also how far it may be from its decimal point. */
    static final int DIGITS = 10_000;

    private static final int BITS = (int) Math.ceil(DIGITS * Math.log(10) / Math.log(2));

    private ArgumentBounds() {}

    /** Refuses numbers, also as keys of maps. */
    static JacksonModule numbers() {
        return new SimpleModule("raftify-arguments")
                .addSerializer(BigInteger.class, new Bounded(false))
                .addSerializer(BigDecimal.class, new Bounded(false))
                .addKeySerializer(BigInteger.class, new Bounded(true))
                .addKeySerializer(BigDecimal.class, new Bounded(true));
    }

    private static final class Bounded extends ValueSerializer<Number> {

        private final boolean key;

        Bounded(boolean key) {
            this.key = key;
        }

        @Override
        public void serialize(Number number, JsonGenerator generator, SerializationContext context) {
            BigDecimal decimal = number instanceof BigDecimal itself ? itself : new BigDecimal((BigInteger) number);
            if (Math.abs((long) decimal.scale()) > DIGITS
                    || decimal.unscaledValue().bitLength() > BITS) {
                throw DatabindException.from(
                        context,
                        "a number has more than " + DIGITS + " digits, or as many places to its decimal point");
            }
            if (key) {
                generator.writeName(number.toString());
            } else if (number instanceof BigInteger integer) {
                generator.writeNumber(integer);
            } else {
                generator.writeNumber(decimal);
            }
        }
    }
}
