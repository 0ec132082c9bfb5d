package io.raftify.schema;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each diff in docs/changing-state.md, up to its section on stored maps, leads from {@link Theatre} to {@link Venue} and {@link Seating},
 * and keeps the data.
 */
@Tag("extended")
class SchemaChangeExamplesTests {

    private static final Path SOURCES = Path.of("src/test/java/io/raftify/schema");
    private static final Pattern DIFF = Pattern.compile("(?s)```diff\\R(.*?)```");

    @Test
    void diffsShowTheTwoBeans() throws IOException {
        String before = Files.readString(SOURCES.resolve("Theatre.java"));
        String after =
                Files.readString(SOURCES.resolve("Venue.java")) + Files.readString(SOURCES.resolve("Seating.java"));
        String page = Files.readString(Path.of("../../docs/changing-state.md"));
        List<String> diffs = DIFF.matcher(page.substring(0, page.indexOf("## Stored maps")))
                .results()
                .map(diff -> diff.group(1))
                .toList();

        assertThat(diffs).isNotEmpty().allSatisfy(diff -> {
            assertThat(withoutSpace(before)).contains(side(diff, "-"));
            assertThat(withoutSpace(after)).contains(side(diff, "+"));
        });
    }

    @Test
    void changedBeanKeepsTheData(@TempDir Path directory) {
        assertThatBean(Theatre.class).recordTo(directory, theatre -> {
            theatre.sell(7, "Ada");
            theatre.hold(8, "Ada");
        });

        assertThatBean(Venue.class)
                .with(Seating.class)
                .withProperties("raftify.state.discard=Show.sponsor")
                .replays(
                        directory,
                        venue -> assertThat(venue.fields())
                                .containsExactly(
                                        Map.of(7, "Ada"),
                                        Map.of(7, new Venue.Buyer("Ada", null)),
                                        Map.of(7, new Venue.Sale("Ada", 1_500)),
                                        Map.of(7, new Venue.Show("Hamlet")),
                                        Map.of(7, new Venue.Fee(new BigDecimal("0.75"))),
                                        Map.of("Ada", 1L),
                                        Map.of(),
                                        Map.of("ride", new Venue.Money(250))));
        assertThatThrownBy(() -> assertThatBean(Venue.class).with(Seating.class).replays(directory))
                .hasMessageContaining("Show.sponsor");
    }

    private static String side(String diff, String sign) {
        return withoutSpace(diff.lines()
                .filter(line -> line.startsWith(sign))
                .map(line -> line.substring(1))
                .collect(joining()));
    }

    private static String withoutSpace(String code) {
        return code.replaceAll("\\s", "");
    }
}
