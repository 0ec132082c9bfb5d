package io.raftify.replication.encoding.exact;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.replication.CompiledApp;
import io.raftify.replication.UnsupportedArgumentException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Converters that return the value itself, as one of its supertypes. */
@NullMarked
@Tag("extended")
class ValueAsStoredFormTests {

    private static final String APP = """
        static class Forms implements ValueConverter<#T, #S> {
            public #S toStored(#T v) { return #TO; }
            public #T fromStored(#S s) { return #FROM; }
        }
        record Row(#T value) {}
        public static class Shelf {
            @ReplicatedState #T value;
            @ReplicatedState final Map<Long, Row> rows = new TreeMap<>();
            @ReplicatedCommand("set") public #T set(#T given) { value = given; rows.put(1L, new Row(given)); return value; }
            @ReplicatedCommand("fail") public void fail() { value = null; throw new IllegalStateException("undone"); }
            @ReplicatedQuery public List<#T> get() { return List.of(value, rows.get(1L).value()); }
            static Object create() { return #NEW; }
        }
        """;

    private static final String CLASSES = """
        static class Tags extends TreeSet<String> {
            Tags(Collection<String> all) { super(all); }
            Tags(Comparator<String> order) { super(order); add("a"); add("b"); }
        }
        static class Prices extends TreeMap<String, Long> { Prices(Map<String, Long> all) { super(all); } }
        static class Sorted<E> extends TreeSet<E> { Sorted(Collection<E> all) { super(all); } }
        static class Line extends LinkedList<String> { Line(Collection<String> all) { super(all); } }
        record InRecord(NavigableSet<String> tags) {}
        static class InClass { List<String> line; InClass(List<String> line) { this.line = line; } }
        static class Base { long cents; Base(long cents) { this.cents = cents; } public String toString() { return "" + cents; } }
        static class Sub extends Base { Sub(long cents) { super(cents); } }
        interface Shape {}
        record Square(int side) implements Shape {}
        record Circle(int radius) implements Shape {}
        record Box(Circle circle) {}
        """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private CompiledApp app(String type, String form, String to, String from, String value) throws IOException {
        return new CompiledApp(
                directory,
                (CLASSES + APP)
                        .replace("#TO", to)
                        .replace("#T", type)
                        .replace("#S", form)
                        .replace("#FROM", from)
                        .replace("#NEW", value)
                        .replace("Guava.", "com.google.common.collect."),
                "Forms");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Guava.ImmutableSortedSet<String>       | SortedSet<String>          | v               | Guava.ImmutableSortedSet.copyOf(s)       | Guava.ImmutableSortedSet.of("b", "a")
        Guava.ImmutableSortedMap<String, Long> | NavigableMap<String, Long> | v               | Guava.ImmutableSortedMap.copyOfSorted(s) | Guava.ImmutableSortedMap.of("b", 1L, "a", 2L)
        Tags                                   | TreeSet<String>            | v               | new Tags(s)                              | new Tags(List.of("b", "a"))
        Tags                                   | InRecord                   | new InRecord(v) | new Tags(s.tags())                       | new Tags(List.of("b", "a"))
        Prices                                 | SortedMap<String, Long>    | v               | new Prices(s)                            | new Prices(Map.of("b", 1L, "a", 2L))
        Line                                   | Deque<String>              | v               | new Line(s)                              | new Line(List.of("b", "a"))
        Line                                   | InClass                    | new InClass(v)  | new Line(s.line)                         | new Line(List.of("b", "a"))
        Sub                                    | Base                       | v               | new Sub(s.cents)                         | new Sub(7)
        Circle                                 | Shape                      | new Square(v.radius()) | new Circle(((Square) s).side())   | new Circle(7)
        """)
    void valueWorksInEveryPosition(String type, String form, String to, String from, String created)
            throws IOException {
        CompiledApp app = app(type, form, to, from, created);
        Object value = app.call("Shelf", "create");
        app.run("Shelf", member -> {
            assertThat(member.call("set", value)).isInstanceOf(value.getClass()).hasToString(value.toString());
            assertThatThrownBy(() -> member.call("fail")).hasMessage("undone");
            List<String> digests = member.digests();
            member.node().restore(member.node().writeSnapshot());

            assertThat(member.call("get")).hasToString(List.of(value, value).toString());
            assertThat(member.digests()).isEqualTo(digests);
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Tags   | SortedSet<String> | v          | new Tags(s) | new Tags(Comparator.<String>reverseOrder()) | comparator
        Circle | Box               | new Box(v) | s.circle()  | new Circle(7)                               | the value itself
        """)
    void valueThatTheFormCannotHoldIsRejected(
            String type, String form, String to, String from, String created, String cause) throws IOException {
        CompiledApp app = app(type, form, to, from, created);
        app.run(
                "Shelf",
                member -> assertThatThrownBy(() -> member.call("set", app.call("Shelf", "create")))
                        .isInstanceOf(UnsupportedArgumentException.class)
                        .hasMessageContainingAll("App$Forms", cause));
    }

    @Test
    void converterMayBeGeneric() throws IOException {
        String source = (CLASSES + APP)
                .replace(
                        "Forms implements ValueConverter<#T, #S>",
                        "Forms<E> implements ValueConverter<Sorted<E>, SortedSet<E>>")
                .replace("#S toStored(#T v) { return #TO;", "SortedSet<E> toStored(Sorted<E> v) { return v;")
                .replace(
                        "#T fromStored(#S s) { return #FROM;",
                        "Sorted<E> fromStored(SortedSet<E> s) { return new Sorted<>(s);")
                .replace("#T", "Sorted<Long>")
                .replace("#NEW", "new Sorted<>(List.of(2L, 1L))");
        CompiledApp app = new CompiledApp(directory, source, "Forms");
        app.run("Shelf", member -> {
            member.call("set", app.call("Shelf", "create"));
            member.node().restore(member.node().writeSnapshot());

            assertThat(member.call("get")).hasToString("[[1, 2], [1, 2]]");
        });
    }

    @Test
    void valueAsItsOwnInterfaceFailsTheStart() throws IOException {
        app("Circle", "Shape", "v", "(Circle) s", "null")
                .context("Shelf")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("App$Forms", "returns the value itself", "record"));
    }
}
