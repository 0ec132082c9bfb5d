package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.core.ResolvableType.forClass;

import io.raftify.replication.encoding.Redacted;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.module.SimpleModule;

@NullMarked
class RepeatedReaderTests {

    private static final CborFormat CBOR = new CborFormat().forState();
    private static final List<String> NAMES = List.of("", "a", "b", "ab", "ac", "é", "Ã©", "\ud800", "sku");

    record Line(String sku, int count) {
        Line {
            if (count == -1) {
                throw new IllegalArgumentException("negative");
            }
            if (count == -2) {
                throw new AssertionError("broken");
            }
        }
    }

    record Order(long id, @Nullable UUID token, BigDecimal total, List<Line> lines, Map<String, Line> named) {}

    private static Order order(Random random) {
        Map<String, Line> named = new LinkedHashMap<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            named.put(NAMES.get(random.nextInt(NAMES.size())), new Line("x".repeat(random.nextInt(3)), i));
        }
        return new Order(
                random.nextLong(),
                random.nextBoolean() ? null : new UUID(random.nextLong(), 1),
                BigDecimal.valueOf(random.nextInt(), 2),
                List.copyOf(named.values()),
                named);
    }

    private static byte[] encode(Object value) {
        return CBOR.writer(forClass(value.getClass())).writeValueAsBytes(value);
    }

    private static String outcome(Supplier<Object> read) {
        try {
            return String.valueOf(read.get());
        } catch (JacksonException failure) {
            return Redacted.reason(failure) + " " + failure;
        } catch (RuntimeException | AssertionError failure) {
            return failure.getClass().getName();
        }
    }

    @Test
    void readsIntactAndDamagedValuesAsANewParserDoes() {
        long seed = Long.getLong("seed", 40);
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        ObjectReader fresh = CBOR.reader(forClass(Order.class));
        RepeatedReader repeated = new RepeatedReader(CBOR.reader(forClass(Order.class)));
        List<String> outcomes = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            byte[] intact = encode(order(random));
            int at = random.nextInt(intact.length);
            byte[] bytes = i % 8 == 0 ? Arrays.copyOf(intact, random.nextBoolean() ? at : at + intact.length) : intact;
            if (i % 8 == 3 || i % 8 == 5) {
                bytes[at] = (byte) random.nextInt();
            } else if (i % 8 == 7) {
                int name = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("bac");
                bytes[name + 2] = 'b'; // The key "ac" becomes "ab", which the map may already have.
            }
            String expected = outcome(() -> fresh.readValue(bytes));
            assertThat(outcome(() -> repeated.read(bytes))).as("value %d", i).isEqualTo(expected);
            outcomes.add(expected);
        }
        assertThat(outcomes).anyMatch(each -> each.startsWith("Order[")).anyMatch(each -> each.contains("Duplicate"));
    }

    @Test
    void reportsAConstructorsExceptionAndPassesOnItsError() {
        RepeatedReader lines = new RepeatedReader(CBOR.reader(forClass(Line.class)));
        assertThatThrownBy(() -> lines.read(CBOR.mapper().writeValueAsBytes(Map.of("sku", "a", "count", -1))))
                .isInstanceOf(ValueInstantiationException.class)
                .cause()
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("negative");
        assertThatThrownBy(() -> lines.read(CBOR.mapper().writeValueAsBytes(Map.of("sku", "a", "count", -2))))
                .isInstanceOf(AssertionError.class)
                .hasMessage("broken");
        assertThat(lines.read(encode(new Line("b", 1)))).isEqualTo(new Line("b", 1));
    }

    @Test
    void reusesItsParser() {
        List<JsonParser> parsers = new ArrayList<>();
        ValueDeserializer<Line> noting = new ValueDeserializer<>() {
            @Override
            public Line deserialize(JsonParser in, DeserializationContext context) {
                parsers.add(in.skipChildren());
                return new Line("a", 1);
            }
        };
        RepeatedReader lines = new RepeatedReader(CBOR.mapper()
                .rebuild()
                .addModule(new SimpleModule().addDeserializer(Line.class, noting))
                .build()
                .readerFor(Line.class));
        byte[] bytes = encode(new Line("a", 1));
        assertThat(lines.read(bytes)).isEqualTo(lines.read(bytes));
        assertThat(parsers.get(1)).isSameAs(parsers.get(0));
    }

    record Inner(int depth) {
        static final RepeatedReader READER = new RepeatedReader(CBOR.reader(forClass(Outer.class)));

        Inner {
            if (depth > 0) {
                assertThat(READER.read(encode(new Outer(new Inner(0), "nested"))))
                        .isEqualTo(new Outer(new Inner(0), "nested"));
            }
        }
    }

    record Outer(Inner first, String second) {}

    @Test
    void isReentrantAndThreadSafe() {
        IntStream.range(0, 5_000).parallel().forEach(i -> {
            Outer value = new Outer(new Inner(i % 2), "value " + i);
            assertThat(Inner.READER.read(encode(value))).isEqualTo(value);
        });
    }
}
