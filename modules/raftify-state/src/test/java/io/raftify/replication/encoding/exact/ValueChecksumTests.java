package io.raftify.replication.encoding.exact;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.exact.ValueChecksum.Sums;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An import that an earlier release began must resume. Preview 8 computed the expected values, so never change one. */
@NullMarked
class ValueChecksumTests {

    sealed interface Step {}

    record Open() implements Step {}

    record Pay(double amount, @Nullable Step next) implements Step {}

    enum End implements Step {
        DONE,
        FAILED {
            @Override
            public String toString() {
                return "failed";
            }
        }
    }

    record Row(
            int number,
            String name,
            BigDecimal price,
            @Nullable Instant sold,
            List<String> tags) {}

    static final class Node {
        final List<Object> links = new ArrayList<>();
    }

    @SuppressWarnings("JavaUtilDate")
    static Stream<Arguments> recorded() {
        Row row = new Row(-7, "tea", new BigDecimal("1.50"), null, List.of("a", "b"));
        return Stream.of(
                Arguments.of(null, 0x3796586c49c3b795L, 0x55963173d3876f2aL),
                Arguments.of(
                        List.of("", "a\u00e9\ud800", 'c', true, (byte) 1, Long.MIN_VALUE),
                        0x017ca60b632055ecL,
                        0x2c47bec54ce40d81L),
                Arguments.of(
                        List.of(new UUID(1, 2), Instant.EPOCH, new Date(5), BigInteger.TEN),
                        0xa628063f6d5953ccL,
                        0x9b10ddff5d7708f4L),
                Arguments.of(List.of(0.1, 0.1f, -0.0, Double.NaN), 0x4a25064382b3c6a0L, 0x9374db889ebc7e29L),
                Arguments.of(
                        List.of(OptionalDouble.of(2.5), OptionalDouble.empty()),
                        0xb32c672cd847615cL,
                        0x252e63e7639bba16L),
                Arguments.of(
                        List.of(Optional.of(new Open()), Optional.empty()), 0x8ab902388ee79eefL, 0x52d10ff8c2a050ffL),
                Arguments.of(
                        List.of(new Pay(2.5, new Open()), End.DONE, End.FAILED),
                        0xb89f23a2de794d22L,
                        0xe90b85f150f8fa4aL),
                Arguments.of(Arrays.asList(row, null, row), 0x6bc30d256fd72794L, 0x968e25df599adf29L),
                Arguments.of(
                        Map.of(0.5, Set.of(new Open(), 2), "b", Map.of(), 3, List.of()),
                        0x8c14a3ad58e03e9cL,
                        0x8de34b78861fc568L),
                Arguments.of(
                        List.of(new byte[] {-1, 0}, new double[] {0.5}, new String[] {"a", null}),
                        0xa03b35be8501baf0L,
                        0xc9a0fcd75d9e4e52L),
                Arguments.of(linked(120, 0), 0xf4040168fa6248fcL, 0x47feb001df2c5d96L),
                Arguments.of(linked(1, 1), 0x4d69b9f3f2e53aecL, 0xe76075fec69cab70L),
                Arguments.of(linked(20, 3), 0x0a2215c8756b03edL, 0x35750588132b6e7eL),
                Arguments.of(linked(300, 2), 0x0b97fed67ee9a0f0L, 0x1d34619e431b25b2L),
                Arguments.of(Optional.of(linked(300, 2)), 0xbb12675af88998abL, 0x27e61498892aa8c9L));
    }

    /** A chain with shared values, and further links that form cycles. A long one exceeds the depth that counts. */
    private static Node linked(int length, int furtherLinks) {
        List<Node> nodes = Stream.generate(Node::new).limit(length).toList();
        List<Object> shared = List.of("text", OptionalDouble.of(0.5), new Open());
        for (int i = 0; i < length; i++) {
            List<Object> links = nodes.get(i).links;
            links.addAll(shared);
            for (int link = 0; link < furtherLinks; link++) {
                links.add(nodes.get((7 * i + 11 * link) % length));
            }
            if (i + 1 < length) {
                links.add(nodes.get(i + 1));
            }
        }
        return nodes.get(0);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("recorded")
    void checksumsAreThoseOfPreview8(@Nullable Object value, long former, long exact) {
        assertThat(ValueChecksum.append(new Sums(1, 2), value)).isEqualTo(new Sums(former, exact));
        assertThat(ValueChecksum.appendExactly(2, value)).isEqualTo(exact);
    }
}
