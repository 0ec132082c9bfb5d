package io.raftify.replication.encoding.exact;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.replication.CompiledApp;
import io.raftify.replication.HistorySettings;
import io.raftify.replication.ReplicationTestSupport;
import io.raftify.replication.TypePositions;
import io.raftify.replication.TypePositions.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.ResolvableType;

/** A start refuses stored values that an edited constructor would change. */
@NullMarked
@Tag("extended")
class ChangedComponentsTests {

    private static final String ROUND = "amount = amount.setScale(2, RoundingMode.DOWN);";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    /** {@code types} declares a class {@code V}, and {@code value} creates one. */
    private CompiledApp build(String types, String value) throws IOException {
        return new CompiledApp(directory, types + """
                static BigDecimal n(String text) { return new BigDecimal(text); }
                public static class Till {
                    @ReplicatedState V value;
                    @ReplicatedCommand("fill") public void fill() { value = create(); }
                    @ReplicatedQuery public String show() { return String.valueOf(value); }
                    static V create() { return %s; }
                }
                """.formatted(value));
    }

    private static byte[] snapshotOf(CompiledApp app) {
        AtomicReference<byte[]> snapshot = new AtomicReference<>();
        app.run("Till", member -> {
            member.call("fill");
            snapshot.set(member.node().writeSnapshot());
        });
        return Objects.requireNonNull(snapshot.get());
    }

    /** The edit replaces {@code #} in the second build. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        record V(BigDecimal amount) { V { # } }                                          | new V(n("0.004"))                             | ROUND                                          | V.amount
        record M(BigDecimal amount) { M { # } } record V(Map<String, List<M>> all) {}    | new V(Map.of("a", List.of(new M(n("0.004"))))) | ROUND                                         | M.amount
        sealed interface V {} record M(BigDecimal amount) implements V { M { # } }       | new M(n("0.004"))                             | ROUND                                          | M.amount
        record M(BigDecimal amount) { M { # } } static class V { M m = new M(n("0.004")); } | new V()                                    | ROUND                                          | M.amount
        record V(List<Long> cents) { V { # } }                                           | new V(new ArrayList<>(List.of(14L)))          | cents.replaceAll(c -> c / 10 * 10);            | V.cents
        record V(long[] cents) { V { # } }                                               | new V(new long[] {14})                        | cents[0] = cents[0] / 10 * 10;                 | V.cents
        record V(List<Long> cents) { V { # } }                                           | new V(List.of(2L, 1L))                        | cents = cents.stream().sorted().toList();      | V.cents
        record V(List<Long> cents) { V { # } }                                           | new V(List.of())                              | if (cents.isEmpty()) cents = List.of(1L);      | V.cents
        record V(String note, int days) { V { # } }                                      | new V(null, 0)                                | if (note == null) note = ""; if (days == 0) days = 7; | V.days
        enum Unit { EUR(4 #); final int digits; Unit(int digits) { this.digits = digits; } } record V(Unit unit, BigDecimal amount) { V { amount = amount.setScale(unit.digits, RoundingMode.DOWN); } } | new V(Unit.EUR, n("0.004")) | - 2 | V.amount
        """)
    void changedValueIsRefusedByName(String types, String value, String edit, String component) throws IOException {
        byte[] snapshot = snapshotOf(build(types.replace("#", ""), value));

        build(types.replace("#", edit.replace("ROUND", ROUND)), "null").run("Till", member -> {
            assertThatIOException()
                    .isThrownBy(() -> member.node().restore(snapshot))
                    .withMessageContaining("raftify.state.discard=" + component + " ")
                    .withMessageContaining("factory method")
                    .withMessageNotContaining("0.004");
            assertThat(member.call("show")).isEqualTo("null");
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        record V(BigDecimal amount) {}          | new V(n("0.25"))          | record V(BigDecimal amount) { V { ROUND } }                                   | V[amount=0.25]
        record V(BigDecimal amount) {}          | new V(n("7"))             | record V(BigDecimal amount) { V { ROUND } }                                   | V[amount=7.00]
        record V(String note) {}                | new V(null)               | record V(String note) { V { if (note == null) note = "none"; } }              | V[note=none]
        record V(Optional<String> note) {}      | new V(Optional.empty())   | record V(Optional<String> note) { V { note = note.or(() -> Optional.of("none")); } } | V[note=Optional[none]]
        record N(String note) {} record V(N n) {} | new V(new N(null))      | record N(String note) {} record V(N n) { V { if (n.note() == null) n = new N("none"); } } | V[n=N[note=none]]
        record V(long id) {}                    | new V(1)                  | record V(long id, int days) { V { if (days == 0) days = 7; } }                | V[id=1, days=7]
        record V(List<Long> ids) {}             | new V(List.of(1L))        | record V(List<Long> ids, int days) { V { ids = List.copyOf(ids); if (days == 0) days = 7; } } | V[ids=[1], days=7]
        record V(Set<Long> ids) {}              | new V(new LinkedHashSet<>(List.of(2L, 1L))) | record V(Set<Long> ids) { V { ids = new TreeSet<>(ids); } } | V[ids=[1, 2]]
        """)
    void editThatLosesNothingStarts(String before, String value, String after, String shown) throws IOException {
        byte[] snapshot = snapshotOf(build(before, value));

        build(after.replace("ROUND", ROUND), "null").run("Till", member -> {
            member.node().restore(snapshot);
            assertThat(member.call("show")).isEqualTo(shown);
        });
    }

    @Test
    void discardAcceptsTheChangeAndARunningMemberDoesNotCheck() throws IOException {
        byte[] snapshot = snapshotOf(build("record V(BigDecimal amount) {}", "new V(n(\"0.004\"))"));
        CompiledApp edited = build("record V(BigDecimal amount) { V { " + ROUND + " } }", "null");

        edited.run(
                edited.context("Till").withBean(HistorySettings.class, ReplicationTestSupport.discarding("V.amount")),
                "Till",
                member -> {
                    member.node().restore(snapshot);
                    assertThat(member.call("show")).isEqualTo("V[amount=0.00]");
                });
        edited.run("Till", member -> {
            member.call("fill");
            member.node().restore(snapshot);
            assertThat(member.call("show")).isEqualTo("V[amount=0.00]");
        });
    }

    @Test
    void constructorThatTheSnapshotRecordsIsNotChecked() throws IOException {
        String types = """
                static class Rules { static boolean rounds; static void round() { rounds = true; } }
                record V(BigDecimal amount) { V { if (Rules.rounds) %s } }
                """.formatted(ROUND);
        byte[] snapshot = snapshotOf(build(types, "new V(n(\"0.004\"))"));
        CompiledApp same = build(types, "null");
        same.call("Rules", "round");

        same.run("Till", member -> member.node().restore(snapshot));
    }

    @ParameterizedTest
    @EnumSource(names = {"STORED_KEY", "STORED_KEY_COMPONENT", "STORED_VALUE"})
    void tableIsCheckedForRecordsAndImmutableClasses(Position position) throws Exception {
        for (String type : new String[] {"record V(long cents) { V { # } }", """
            static final class V {
                final long cents;
                V(long cents) { # this.cents = cents; }
                public boolean equals(Object other) { return other instanceof V v && v.cents == cents; }
                public int hashCode() { return (int) cents; }
            }
            """}) {
            CompiledApp first = build(type.replace("#", ""), "new V(14)");
            TypePositions.Data data = declare(position, first).write(first.call("Till", "create"));
            CompiledApp harmless = build(type.replace("#", "cents = cents / 2 * 2;"), "new V(14)");
            CompiledApp rounding = build(type.replace("#", "cents = cents / 10 * 10;"), "null");

            assertThat(declare(position, harmless).read(data)).isEqualTo(harmless.call("Till", "create"));
            assertThatThrownBy(() -> declare(position, rounding).read(data)).hasMessageContaining("V.cents");
        }
    }

    private static TypePositions.Version declare(Position position, CompiledApp app) {
        return position.declare(ResolvableType.forClass(app.type("V")));
    }

    @Test
    void valuesThatWouldBecomeOneAreRefusedByName() throws IOException {
        String types =
                "record M(BigDecimal amount) { M { # } } static class V { Set<M> all = new HashSet<>(); V add(M m) { all.add(m); return this; } }";
        byte[] snapshot =
                snapshotOf(build(types.replace("#", ""), "new V().add(new M(n(\"0.004\"))).add(new M(n(\"0.003\")))"));

        build(types.replace("#", ROUND), "null")
                .run(
                        "Till",
                        member -> assertThatIOException()
                                .isThrownBy(() -> member.node().restore(snapshot))
                                .withMessageContaining("M.amount"));
    }
}
