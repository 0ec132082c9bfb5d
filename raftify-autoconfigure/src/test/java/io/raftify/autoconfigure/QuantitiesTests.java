package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.unit.DataSize;

class QuantitiesTests {

    private static final List<String> PIECES =
            List.of("0", "5", "12", ".", " ", "-", "s", "m", "M", "ms", "H", "us", "PT", "B", "KB", "i");

    @Test
    void textThatSpringAcceptsKeepsItsValue() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < 5_000; round++) {
            String text = random.ints(1 + random.nextInt(4), 0, PIECES.size())
                    .mapToObj(PIECES::get)
                    .collect(Collectors.joining());
            assertSameValue(text, Quantities.duration(text), DurationStyle::detectAndParse);
            assertSameValue(text, Quantities.size(text), DataSize::parse);
            assertSameValue(text, Quantities.count(text), Long::valueOf);
        }
    }

    private static void assertSameValue(String typed, String rewritten, Function<String, Object> parser) {
        Object expected;
        try {
            expected = parser.apply(typed);
        } catch (IllegalArgumentException notAccepted) {
            return;
        }
        assertThat(parser.apply(rewritten)).as(typed).isEqualTo(expected);
    }
}
