package io.raftify.replication.hash;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORMapper;

class TreeHashTests {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);

    private static final CBORMapper CBOR = new CBORMapper();

    /** A member that has restarted has not seen the earlier results, and must still agree with the others. */
    @Test
    void hashOfASmallValueDoesNotDependOnEarlierValues() {
        for (int first = 0; first < 20_000; first += 2) {
            long hash = TreeHash.of(stock(IntStream.of(first, first + 1)));

            assertThat(TreeHash.of(stock(IntStream.of(first + 1, first))))
                    .as("the shelves %d and %d in another order", first, first + 1)
                    .isEqualTo(hash);
        }
    }

    @Test
    void hashOfALargeValueDoesNotDependOnEarlierValues() {
        for (int first = 0; first < 20_000; first += 100) {
            int last = first + 99;
            long hash = TreeHash.of(stock(IntStream.rangeClosed(first, last)));

            assertThat(TreeHash.of(stock(IntStream.range(0, 100).map(each -> last - each))))
                    .as("the shelves %d to %d in another order", first, last)
                    .isEqualTo(hash);
        }
    }

    /** Releases have stored this hash. */
    @Test
    void valueWithThousandsOfSimilarNamesHasTheHashOfItsBytes() {
        byte[] value = stock(IntStream.range(0, 20_000));

        assertThat(TreeHash.of(value)).isEqualTo(TreeHash.ofBytes(value));
    }

    /** The seed decides how many similar names fit, and Jackson's own seed is the time. */
    @Test
    void tableOfNamesHasTheSameSeedInEveryProcess() {
        assertThat(IsolatedCborFactory.newTable().hashSeed()).isEqualTo(IsolatedCborFactory.SEED);
    }

    @Test
    void damagedValuesAreReadAsByJacksonsOwnFactory() {
        System.out.println("-Draftify.test.seed=" + SEED);
        Random random = new Random(SEED);
        CBORFactory isolated = new IsolatedCborFactory();
        for (int round = 0; round < 5_000; round++) {
            byte[] value = CBOR.writeValueAsBytes(randomMap(random, 2));
            for (int changes = random.nextInt(3); changes > 0; changes--) {
                value[random.nextInt(value.length)] = (byte) random.nextInt(256);
            }

            assertThat(tokens(isolated, value)).as("round %d", round).isEqualTo(tokens(new CBORFactory(), value));
        }
    }

    /** These names collide in Jackson's table, which only adds up the parts of a name after its first 12 bytes. */
    private static byte[] stock(IntStream shelves) {
        Map<String, Integer> stock = new LinkedHashMap<>();
        shelves.forEach(shelf -> stock.put(
                String.format(Locale.ROOT, "warehouse-eu/%03d/%03d/%03d", shelf / 400, shelf / 20 % 20, shelf % 20),
                shelf));
        return CBOR.writeValueAsBytes(stock);
    }

    private static Map<String, Object> randomMap(Random random, int depth) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int left = random.nextInt(8); left > 0; left--) {
            boolean nested = depth > 0 && random.nextBoolean();
            map.put(randomName(random), nested ? randomMap(random, depth - 1) : random.nextLong());
        }
        return map;
    }

    private static String randomName(Random random) {
        List<String> letters = List.of("a", "b", "\0", "é", "語", "\uD83D\uDE00");
        StringBuilder name = new StringBuilder();
        for (int left = random.nextInt(random.nextBoolean() ? 6 : 40); left > 0; left--) {
            name.append(letters.get(random.nextInt(letters.size())));
        }
        return name.toString();
    }

    private static List<String> tokens(CBORFactory factory, byte[] value) {
        List<String> tokens = new ArrayList<>();
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), value)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                tokens.add(token + " " + parser.getString());
            }
        } catch (JacksonException unreadable) {
            tokens.add("unreadable");
        }
        return tokens;
    }
}
