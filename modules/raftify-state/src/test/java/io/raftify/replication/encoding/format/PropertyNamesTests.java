package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.core.ResolvableType.forClass;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.dataformat.cbor.CBORMapper;

/** How {@link AnyTextParser} reads names, with {@link PropertyNames} and {@link SeenNames}. */
@NullMarked
class PropertyNamesTests {

    private static final CborFormat CBOR = new CborFormat();
    private static final CBORMapper JACKSON = CBORMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final long seed = Long.getLong("raftify.test.seed", 102);

    @Test
    void aNameHasTheTextOfItsBytesWhateverOtherThreadsRead() {
        System.out.println("Seed: " + seed);
        IntStream.range(0, 4).parallel().forEach(thread -> {
            Random random = new Random(seed + thread);
            for (int i = 0; i < 20_000; i++) {
                // Names that differ only between their first and last eight bytes compete for a slot.
                StringBuilder name = new StringBuilder(random.nextBoolean() ? "" : "prefixed");
                random.ints(random.nextInt(7), 0, 5)
                        .forEach(part ->
                                name.append(List.of("Aa", "BB", "\0", "aA", "x").get(part)));
                name.append(random.nextBoolean() ? "" : "suffixed");
                byte[] bytes = ("é" + name + "é".repeat(random.nextInt(5))).getBytes(StandardCharsets.UTF_8);
                assertThat(PropertyNames.of(bytes, 2, name.length())).isEqualTo(name.toString());
            }
        });
    }

    @Test
    void cachesOnlyShortAsciiNames() {
        assertThat(PropertyNames.of(new byte[64], 0, 64)).hasSize(64);
        assertThat(PropertyNames.of(new byte[65], 0, 65)).isNull();
        assertThat(PropertyNames.of("aé".getBytes(StandardCharsets.UTF_8), 0, 3))
                .isNull();
    }

    record Prices(Map<String, Integer> plain, SortedMap<String, Integer> sorted) {}

    private static String firstName(byte[] bytes) {
        try (JsonParser in = CBOR.mapper().createParser(bytes)) {
            in.nextToken();
            in.nextToken();
            return in.currentName();
        }
    }

    @Test
    void parsersShareTheNamesOfPropertiesButNotTheKeysOfMaps() {
        Map<String, Integer> prices = Map.of("plain", 1);
        byte[] bytes = CBOR.writer(forClass(Prices.class)).writeValueAsBytes(new Prices(prices, new TreeMap<>(prices)));
        assertThat(firstName(bytes)).isEqualTo("plain").isSameAs(firstName(bytes));

        for (CborFormat format : List.of(CBOR, CBOR.forState(), CBOR.inWrittenOrder())) {
            ObjectReader reader = format.reader(forClass(Prices.class));
            Prices read = reader.readValue(bytes);
            assertThat(List.of(
                            read.plain().keySet().iterator().next(),
                            read.sorted().firstKey()))
                    .allSatisfy(key -> assertThat(key).isEqualTo("plain").isNotSameAs(firstName(bytes)));
        }
    }

    private static void writeObject(JsonGenerator out, Random random, int depth) {
        int size = random.nextInt(random.nextInt(8) == 0 ? 80 : 12);
        out.writeStartObject();
        for (int i = 0; i < size; i++) {
            int name = random.nextInt(100) == 0 ? random.nextInt(size) : i;
            if (random.nextInt(10) == 0) {
                out.writePropertyId(name);
            } else {
                out.writeName(name % 7 == 6 ? "é" + name : String.valueOf(name));
            }
            if (depth > 0 && random.nextInt(size + 1) == 0) {
                out.writeStartArray();
                writeObject(out, random, depth - 1);
                writeObject(out, random, depth - 1);
                out.writeEndArray();
            } else {
                out.writeNumber(i);
            }
        }
        out.writeEndObject();
    }

    private static List<String> tokens(CBORMapper mapper, byte[] bytes) {
        List<String> tokens = new ArrayList<>();
        try (JsonParser in = mapper.createParser(bytes)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                tokens.add(in.getString());
            }
        } catch (JacksonException failure) {
            tokens.add(failure.toString());
        }
        return tokens;
    }

    @Test
    void rejectsTheDuplicatesThatJacksonRejectsWithItsMessage() {
        System.out.println("Seed: " + seed);
        Random random = new Random(seed);
        int rejected = 0;
        for (int i = 0; i < 1_000; i++) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (JsonGenerator out = JACKSON.createGenerator(bytes)) {
                writeObject(out, random, 3);
            }
            List<String> expected = tokens(JACKSON, bytes.toByteArray());
            assertThat(tokens(CBOR.mapper(), bytes.toByteArray())).isEqualTo(expected);
            rejected += expected.get(expected.size() - 1).contains("Duplicate") ? 1 : 0;
        }
        assertThat(rejected).isBetween(100, 900);
    }
}
