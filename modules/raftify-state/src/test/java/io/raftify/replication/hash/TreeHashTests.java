package io.raftify.replication.hash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORMapper;

class TreeHashTests {

    private static final CBORMapper CBOR = new CBORMapper();

    /** A member that has restarted has not seen the earlier results, and must still agree with the others. */
    @Test
    void hashOfASmallValueDoesNotDependOnEarlierValues() {
        for (int first = 0; first < 20_000; first += 2) {
            long hash = TreeHash.parsed(stock(IntStream.of(first, first + 1)));

            assertThat(TreeHash.parsed(stock(IntStream.of(first + 1, first))))
                    .as("the shelves %d and %d in another order", first, first + 1)
                    .isEqualTo(hash);
        }
    }

    @Test
    void hashOfALargeValueDoesNotDependOnEarlierValues() {
        for (int first = 0; first < 20_000; first += 600) {
            int last = first + 599;
            long hash = TreeHash.of(stock(IntStream.rangeClosed(first, last)));

            assertThat(TreeHash.of(stock(IntStream.range(0, 600).map(each -> last - each))))
                    .as("the shelves %d to %d in another order", first, last)
                    .isEqualTo(hash);
        }
    }

    /** The names are spread over many small maps, and all of them count toward the parser's limit. */
    @Test
    void valueWithAnyNumberOfSimilarNamesHasTheHashOfTheParser() {
        for (int maps = 1; maps <= 512; maps *= 2) {
            byte[] value = CBOR.writeValueAsBytes(IntStream.range(0, maps)
                    .mapToObj(map -> countsOf(IntStream.range(map * 30, map * 30 + 30)))
                    .toList());

            assertThat(TreeHash.of(value)).as("%d maps", maps).isEqualTo(TreeHash.parsed(value));
        }
    }

    /** Releases have stored this hash. */
    @Test
    void valueWithThousandsOfSimilarNamesHasTheHashOfItsBytes() {
        byte[] value = stock(IntStream.range(0, 20_000));

        assertThat(TreeHash.of(value)).isEqualTo(TreeHash.ofBytes(value));
    }

    /** An application can change the default limits of all factories. A value beyond them has the hash of its bytes. */
    @Test
    void parserKeepsJacksonsLimitOnTheLengthOfADocument() {
        byte[] value = stock(IntStream.range(0, 10));

        try (JsonParser parser = limitedTo(value.length).createParser(ObjectReadContext.empty(), value)) {
            assertThat(parser.nextToken()).isEqualTo(JsonToken.START_OBJECT);
        }
        assertThatThrownBy(() -> limitedTo(value.length - 1L).createParser(ObjectReadContext.empty(), value))
                .isInstanceOf(StreamConstraintsException.class);
    }

    private static CBORFactory limitedTo(long length) {
        return new IsolatedCborFactory(CBORFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxDocumentLength(length)
                        .build()));
    }

    private static byte[] stock(IntStream shelves) {
        return CBOR.writeValueAsBytes(countsOf(shelves));
    }

    /** These names collide in Jackson's table, which only adds up the parts of a name after its first 12 bytes. */
    private static Map<String, Integer> countsOf(IntStream shelves) {
        Map<String, Integer> stock = new LinkedHashMap<>();
        shelves.forEach(shelf -> stock.put(
                String.format(Locale.ROOT, "warehouse-eu/%03d/%03d/%03d", shelf / 400, shelf / 20 % 20, shelf % 20),
                shelf));
        return stock;
    }
}
