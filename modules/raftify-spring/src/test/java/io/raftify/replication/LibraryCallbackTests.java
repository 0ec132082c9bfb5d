package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A library runs the application's code for a command, or looks at the classes of its collections. */
@NullMarked
@Tag("extended")
class LibraryCallbackTests {

    private static final String MAPPER = "tools.jackson.databind.json.JsonMapper";

    private static final String BOARD = """
            public static class Player {
                long points; long rank;
                long rank() { %s return points; }
            }
            public static class Board {
                @ReplicatedState final Map<String, Long> weights = new TreeMap<>();
                @ReplicatedState final List<String> names = new ArrayList<>();
                @ReplicatedState final List<Player> players = new ArrayList<>();
                private long weight(String name) { %s }
                %s
                @ReplicatedCommand("add") public void add(String name) { names.add(name); players.add(new Player()); %s }
            }
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            final Comparator<String> order = Comparator.comparingLong(this::weight); | names.sort(order);
            final Comparator<String> order = (a, b) -> Long.compare(weight(a), weight(b)); | names.sort(order);
            final Comparator<String> order = Comparator.comparing(String::length).thenComparing(name -> weight(name)); | names.sort(order);
            final Comparator<String> order = new Comparator<>() { public int compare(String a, String b) { return (int) weight(a); } }; | names.sort(order);
            @ReplicatedState final Set<String> ranked = new TreeSet<>(Comparator.comparingLong(this::weight)); | ranked.add(name);
            final Comparator<String> order = Comparator.comparingLong(this::weight); @ReplicatedState final Set<String> ranked = new TreeSet<>(order); | ranked.add(name);
            static final Comparator<Player> ORDER = Comparator.comparingLong(Player::rank); | players.sort(ORDER);
            final java.time.InstantSource ticks = () -> java.time.Instant.ofEpochSecond(weight("now")); | ticks.millis();
            """)
    void comparatorOrClockIsRefusedOnlyIfItWrites(String members, String use) throws IOException {
        String writing = BOARD.formatted("rank = points;", "return weights.merge(name, 1L, Long::sum);", members, use);
        String reading = BOARD.formatted("", "return weights.getOrDefault(name, 0L);", members, use);

        assertThat(findingsOf(writing)).contains("changes the replicated state in a comparator or a clock");
        assertThat(findingsOf(reading)).doesNotContain("in a comparator or a clock");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '' | names.sort(Comparator.comparingLong(this::weight));
            @ReplicatedState final Set<String> ranked = new TreeSet<>(Comparator.reverseOrder()); { List.of("a").forEach(this::weight); } | ranked.add(name);
            """)
    void otherFunctionMayWrite(String members, String use) throws IOException {
        String program = BOARD.formatted("", "return weights.computeIfAbsent(name, _ -> 1L);", members, use);

        assertThat(findingsOf(program)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"new Receipt()", "List.of(new Envelope(new Receipt()))", "new Stamp(this)"})
    void writeOfAGetterIsUndone(String written) throws IOException {
        new CompiledApp(directory, """
                public record Envelope(Board.Receipt receipt) {}
                public static class Stamp {
                    private final Board board;
                    Stamp(Board board) { this.board = board; }
                    @com.fasterxml.jackson.annotation.JsonValue long draw() { return ++board.serial; }
                }
                public static class Board {
                    @ReplicatedState long serial;
                    public class Receipt { public long getNumber() { return ++serial; } }
                    @ReplicatedCommand("print") public void print() {
                        throw new IllegalStateException(%s.shared().writeValueAsString(%s));
                    }
                    @ReplicatedQuery public long serial() { return serial; }
                }
                """.formatted(MAPPER, written)).run("Board", board -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> board.call("print"))
                    .withMessageContaining("1");

            assertThat(board.call("serial")).isEqualTo(0L);
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            final MAPPER json = BUILT; | json.writeValueAsString(names);
            static final MAPPER JSON = BUILT; | JSON.writeValueAsBytes(Map.of("all", names));
            final MAPPER json = BUILT; | json.writerWithDefaultPrettyPrinter().writeValueAsString(names);
            final tools.jackson.databind.ObjectWriter json = BUILT.writer(); | json.writeValueAsString(names);
            '' | BUILT.valueToTree(names);
            """)
    void mapperIsRefusedOnlyWithDefaultTyping(String members, String use) throws IOException {
        String program = BOARD.formatted("", "return 0;", members, use).replace("MAPPER", MAPPER);
        String typing = ".activateDefaultTyping(tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator.builder()"
                + ".allowIfSubType(\"java.util.\").build())";

        assertThat(findingsOf(program.replace("BUILT", MAPPER + ".builder()" + typing + ".build()")))
                .contains("writes JSON with default typing");
        assertThat(findingsOf(program.replace("BUILT", MAPPER + ".builder().build()")))
                .isEmpty();
    }

    private String findingsOf(String program) throws IOException {
        return findings(new CompiledApp(directory, program).context("Board"));
    }
}
