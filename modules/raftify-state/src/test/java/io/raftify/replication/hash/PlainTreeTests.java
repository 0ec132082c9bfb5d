package io.raftify.replication.hash;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.format.CborFormat;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.dataformat.cbor.CBORMapper;

/** Earlier releases hash every value with the parser, so {@link PlainTree} must agree with it or give up. */
@NullMarked
class PlainTreeTests {

    /** Has the generator of raftify, but writes each object by its own class. */
    private static final CBORMapper CBOR =
            CBORMapper.builder(new CborFormat().mapper().tokenStreamFactory()).build();

    private static final List<String> PLAIN_NAMES = List.of("", "a", "b", "quantity", "n".repeat(30));
    private static final List<String> TEXTS = List.of("", "a", "\0a", "é", "€😀", "x".repeat(300));
    private static final List<Object> UNUSUAL = List.of(
            "\ud800",
            "\uFFFD",
            "x".repeat(5_000),
            BigInteger.ONE.shiftLeft(70),
            new BigDecimal(BigInteger.ONE.shiftLeft(70), 2),
            BigDecimal.valueOf(1, Integer.MAX_VALUE),
            Map.of("é", 1, "\0a", 2, "a", 3));

    private final long seed = Long.getLong("raftify.test.seed", 102);
    private final Random random = new Random(seed);

    private @Nullable Object value(int depth, boolean plain) {
        long number = random.nextLong() >> random.nextInt(Long.SIZE);
        return switch (random.nextInt(depth == 0 ? 8 : 14)) {
            case 0 -> plain ? null : UNUSUAL.get(random.nextInt(UNUSUAL.size()));
            case 1 -> random.nextBoolean();
            case 2 -> number;
            case 3 -> Float.intBitsToFloat((int) number);
            case 4 -> Double.longBitsToDouble(number);
            case 5 -> BigDecimal.valueOf(number, random.nextInt(60) - 30);
            case 6 -> BigInteger.valueOf(number).toByteArray();
            case 7 -> TEXTS.get(random.nextInt(TEXTS.size()));
            case 8, 9 -> list(depth, plain);
            case 10 -> list(depth, plain).iterator();
            default -> map(depth, plain);
        };
    }

    private List<@Nullable Object> list(int depth, boolean plain) {
        List<@Nullable Object> list = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            list.add(value(depth - 1, plain));
        }
        return list;
    }

    private Map<String, @Nullable Object> map(int depth, boolean plain) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        list(depth, plain).forEach(each -> map.put(PLAIN_NAMES.get(random.nextInt(PLAIN_NAMES.size())), each));
        return map;
    }

    private static OptionalLong direct(byte[] bytes) {
        return PlainTree.hash(bytes, StreamReadConstraints.defaults());
    }

    @Test
    void hashesOrdinaryValuesWithoutTheParser() {
        System.out.println("Seed: " + seed);
        for (int i = 0; i < 2_000; i++) {
            byte[] bytes = CBOR.writeValueAsBytes(value(3, true));
            assertThat(direct(bytes)).as(() -> HexFormat.of().formatHex(bytes)).hasValue(TreeHash.parsed(bytes));
        }
    }

    @Test
    void hashesUnusualAndDamagedValuesAsTheParserDoesOrGivesUp() {
        System.out.println("Seed: " + seed);
        int rounds = Integer.getInteger("raftify.test.round-count", 20_000);
        int hashed = 0;
        for (int i = 0; i < rounds; i++) {
            byte[] intact = CBOR.writeValueAsBytes(value(2, i % 4 != 0));
            byte[] bytes = i % 8 == 1 ? Arrays.copyOf(intact, random.nextInt(intact.length + 2)) : intact;
            for (int damage = random.nextInt(3); damage > 0 && bytes.length > 0; damage--) {
                bytes[random.nextInt(Math.min(bytes.length, 40))] = (byte) random.nextInt();
            }
            OptionalLong hash = direct(bytes);
            if (hash.isPresent()) {
                hashed++;
                assertThat(hash).as(() -> HexFormat.of().formatHex(bytes)).hasValue(TreeHash.parsed(bytes));
            }
        }
        assertThat(hashed).isBetween(rounds / 10, rounds - rounds / 10);
    }

    private static byte[] nested(int arrays, String content) {
        return HexFormat.of().parseHex("81".repeat(arrays) + content);
    }

    @Test
    void hashesTheRawBytesBeyondTheParsersLimits() {
        int depth = StreamReadConstraints.defaults().getMaxNestingDepth();
        int nameLength = StreamReadConstraints.defaults().getMaxNameLength();
        List<byte[]> within = List.of(nested(depth, "01"), nested(depth - 1, "c4822001"), withName(nameLength));
        List<byte[]> beyond = List.of(nested(depth, "80"), nested(depth, "c4822001"), withName(nameLength + 1));

        assertThat(within)
                .allSatisfy(bytes -> assertThat(TreeHash.of(bytes))
                        .isEqualTo(TreeHash.parsed(bytes))
                        .isNotEqualTo(TreeHash.ofBytes(bytes)));
        assertThat(beyond).allSatisfy(bytes -> assertThat(TreeHash.of(bytes)).isEqualTo(TreeHash.ofBytes(bytes)));
    }

    private static byte[] withName(int length) {
        return HexFormat.of().parseHex("bf7a" + HexFormat.of().toHexDigits(length) + "61".repeat(length) + "01ff");
    }
}
