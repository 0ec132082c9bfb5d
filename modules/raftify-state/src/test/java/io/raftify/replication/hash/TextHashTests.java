package io.raftify.replication.hash;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.format.CborFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonToken;
import tools.jackson.dataformat.cbor.CBORMapper;

/** Texts have the hashes that preview 8 gives with Jackson 3.1.8. {@code JacksonVersionsTests} runs this class with other versions. */
class TextHashTests {

    private static final CBORMapper CBOR =
            CBORMapper.builder(new CborFormat().mapper().tokenStreamFactory()).build();

    private static final String HALF = "😀".substring(0, 1);
    private static final String OTHER_HALF = "😀".substring(1);

    /** Covers each length of a key in Jackson's table of names, and each size of a text's header. */
    private static Stream<String> texts(int longest) {
        return IntStream.concat(IntStream.range(0, 30), IntStream.of(200, 300, 5_000, longest))
                .mapToObj("x"::repeat)
                .flatMap(text -> Stream.of(text + HALF, OTHER_HALF + text, "\0é😀\uFFFD" + OTHER_HALF + HALF + text));
    }

    private static long hashOfValue(String text) {
        return TreeHash.mix(JsonToken.VALUE_STRING.id(), TreeHash.ofText(text));
    }

    @Test
    void halfAnEmojiHasTheStoredHash() {
        byte[] value = CBOR.writeValueAsBytes(Map.of("key" + HALF, List.of("Hello " + HALF, 1)));

        assertThat(TreeHash.of(value)).isEqualTo(9212082005854997211L);
    }

    @Test
    void valueWithAnUnpairedSurrogateIsHashedAsText() {
        texts(70_000)
                .forEach(text -> assertThat(TreeHash.of(CBOR.writeValueAsBytes(text)))
                        .as("%d characters", text.length())
                        .isEqualTo(hashOfValue(text)));
    }

    @Test
    void nameWithAnUnpairedSurrogateIsHashedAsText() {
        long map = JsonToken.START_OBJECT.id();
        texts(40_000).forEach(text -> {
            long name = TreeHash.ofText(text);
            long inner = map + TreeHash.ofField(name, hashOfValue(text));

            assertThat(TreeHash.of(CBOR.writeValueAsBytes(Map.of(text, Map.of(text, text)))))
                    .as("%d characters", text.length())
                    .isEqualTo(map + TreeHash.ofField(name, inner));
        });
    }

    @Test
    void nameOfMoreThan50000BytesGivesTheHashOfTheBytes() {
        for (String longest :
                List.of("x".repeat(50_000), "é".repeat(25_000), "😀".repeat(12_500), "xx" + HALF.repeat(16_666))) {
            assertThat(isHashedAsBytes(Map.of(longest, 1))).isFalse();
            assertThat(isHashedAsBytes(Map.of(longest + "x", 1))).isTrue();
        }
    }

    @Test
    void similarNamesOverflowTheTableAtTheSameCount() {
        assertThat(isHashedAsBytes(shelves(1_907, ""))).isFalse();
        assertThat(isHashedAsBytes(shelves(1_908, ""))).isTrue();
        assertThat(isHashedAsBytes(shelves(1_910, HALF))).isFalse();
        assertThat(isHashedAsBytes(shelves(1_911, HALF))).isTrue();
    }

    /** Short names of each length fill the table first. The seed is a part of the expectation. */
    @ParameterizedTest
    @CsvSource({"100, 1905", "300, 7241", "1000, 13678", "8000, 24689"})
    void otherNamesMoveTheOverflowByTheSameCount(int others, int fitting) {
        Random random = new Random(others);
        Map<String, Integer> first = new LinkedHashMap<>();
        for (int i = 0; i < others; i++) {
            first.put(Long.toUnsignedString(random.nextLong() >>> random.nextInt(56), 36), i);
        }

        assertThat(isHashedAsBytes(List.of(first, shelves(fitting, "")))).isFalse();
        assertThat(isHashedAsBytes(List.of(first, shelves(fitting + 1, "")))).isTrue();
    }

    private static Map<String, Integer> shelves(int count, String suffix) {
        Map<String, Integer> shelves = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            shelves.put(
                    String.format(Locale.ROOT, "warehouse-eu/%03d/%03d/%03d%s", i / 400, i / 20 % 20, i % 20, suffix),
                    i);
        }
        return shelves;
    }

    private static boolean isHashedAsBytes(Object value) {
        byte[] bytes = CBOR.writeValueAsBytes(value);
        return TreeHash.of(bytes) == TreeHash.ofBytes(bytes);
    }
}
