package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.ObjectReader;

/** Members of earlier releases use Jackson for the same entries, so both must agree. */
class CborScalarsTests {

    private static final long SEED = 43;

    private final CborFormat format = new CborFormat();

    @Test
    void writesTheBytesOfJackson() {
        List<Object> values = new ArrayList<>(List.of(true, false));
        for (long edge : new long[] {0, 24, 1 << 8, 1 << 16, 1L << 31, 1L << 32, Long.MAX_VALUE}) {
            for (long number : new long[] {edge - 1, edge, -edge, -edge - 1}) {
                values.add(number);
                values.add((int) number);
            }
        }
        for (Object value : values) {
            byte[] expected =
                    format.writer(ResolvableType.forClass(value.getClass())).writeValueAsBytes(value);
            boolean large = value instanceof Long number && number != number.intValue();
            assertThat(CborScalars.write(value.getClass(), value))
                    .as("%s", value)
                    .isEqualTo(large ? null : expected);
            assertThat(CborScalars.read(value.getClass(), expected)).isEqualTo(value);
            assertThat(CborScalars.write(Object.class, value)).isNull();
        }
    }

    @Test
    void readsAnyBytesAsJacksonDoesOrDeclines() {
        System.out.println("Seed " + SEED);
        Random random = new Random(SEED);
        for (Class<?> type :
                List.of(int.class, Integer.class, long.class, Long.class, boolean.class, Boolean.class, String.class)) {
            ObjectReader jackson = format.reader(ResolvableType.forClass(type));
            int accepted = 0;
            for (int i = 0; i < 256 * 100; i++) {
                byte[] bytes = new byte[1 + random.nextInt(10)];
                for (int at = 1; at < bytes.length; at++) {
                    bytes[at] = (byte) (random.nextBoolean() ? random.nextInt(4) : random.nextInt());
                }
                bytes[0] = (byte) i;
                Object value = CborScalars.read(type, bytes);
                if (value != null) {
                    accepted++;
                    Object expected = jackson.readValue(bytes);
                    assertThat(value).as(HexFormat.of().formatHex(bytes)).isEqualTo(expected);
                }
            }
            assertThat(accepted).as("values of %s", type).isPositive();
        }
    }

    @Test
    void readsOnlyCompleteArraysOfTheDeclaredTypes() {
        List<Type> types = List.of(String.class, long.class, boolean.class);
        byte[] call = HexFormat.of().parseHex("83626b311903e8f5");

        assertThat(CborScalars.readArray(types, call)).containsExactly("k1", 1000L, true);
        assertThat(CborScalars.readArray(types.subList(0, 2), call)).isNull();
        assertThat(CborScalars.readArray(List.of(String.class, short.class, boolean.class), call))
                .isNull();
        for (int length = 0; length <= call.length + 1; length++) {
            if (length != call.length) {
                assertThat(CborScalars.readArray(types, Arrays.copyOf(call, length)))
                        .isNull();
            }
        }
    }
}
