package io.raftify.replication.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.raftify.node.StoredSnapshot;
import io.raftify.replication.CallSuite;
import io.raftify.replication.CompiledApp;
import io.raftify.replication.LoopbackMember;
import io.raftify.replication.ReplicatedStateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Each shape of an entity, in each nesting, as an argument, a result, state and a query's result. It behaves the same in all of them. */
@NullMarked
@Tag("extended")
class EntityShapesTests {

    private static final String TYPES = """
        record Box<T>(T value) {}
        static class Cell<T> { T value; Cell(T value) { this.value = value; } }
        sealed interface Choice<T> {}
        record Some<T>(T value) implements Choice<T> {}
        record None<T>() implements Choice<T> {}
        record Seat(int row, String letter) {}
        static final class Status {
            static final Status OPEN = new Status("open"), CLOSED = new Status("closed");
            private final String label;
            private Status(String label) { this.label = label; }
        }
        static class JpaStatus {
            static final JpaStatus OPEN = new JpaStatus("open");
            private String label;
            private List<String> next = List.of("closed");
            JpaStatus() {}
            JpaStatus(String label) { this.label = label; }
        }
        static class Sorted {
            static final Comparator<String> BY_LENGTH = Comparator.comparing(String::length);
            Map<String, Integer> map = new TreeMap<>(Comparator.comparing((String key) -> key.charAt(0)).reversed());
            static Sorted by(Comparator<String> order) { Sorted made = new Sorted(); made.map = new TreeMap<>(order); return made.filled(); }
            Sorted filled() { map.put("a", 1); map.put("ccc", 3); return this; }
            static Sorted ofSpring() { Sorted made = new Sorted(); made.map = new org.springframework.util.LinkedCaseInsensitiveMap<>(); return made.filled(); }
                Sorted wrapped() { map = Collections.unmodifiableMap(map); return this; }
            String with(String key) { map.put(key, 0); String keys = map.keySet().toString(); map.remove(key); return keys; }
        }
        static class Ticket {
            final Seat seat;
            final long price;
            Ticket(String seat, long price) { this.seat = new Seat(seat.length(), seat); this.price = price + 5; }
        }
        static class Order {
            final Set<Line> lines = new HashSet<>();
            Order(int count) { for (int i = 0; i < count; i++) lines.add(new Line(this)); }
        }
        static class Line { final Order order; Line(Order order) { this.order = order; } }
        static class Link {
                Link previous;
                static Link chain(int length) { Link last = new Link(); last.previous = length > 1 ? chain(length - 1) : null; return last; }
                int length() { return previous == null ? 1 : 1 + previous.length(); }
            }
            static class Counted { final AtomicLong next = new AtomicLong(); Counted at(long value) { next.set(value); return this; } }
        static class Aggregate extends org.springframework.data.domain.AbstractAggregateRoot<Aggregate> {
            final int id;
            Aggregate(String name) { id = name.length(); registerEvent(new Object()); }
            boolean registers() { return registerEvent("paid") != null && domainEvents().contains("paid"); }
        }
        static class Bag {
            transient List<String> items = new ArrayList<>();
            Bag add(String item) { items.add(item); return this; }
            public boolean equals(Object other) { return other instanceof Bag bag && items.equals(bag.items); }
            public int hashCode() { return items.hashCode(); }
        }
        static class Names extends ArrayList<String> { Names(List<String> names) { super(names); } }
            static class NameLists implements ValueConverter<Names, List<String>> {
                public List<String> toStored(Names names) { return names; }
                public Names fromStored(List<String> list) { return new Names(list); }
            }
            static class Tags { final com.google.common.collect.SetMultimap<String, String> all = com.google.common.collect.HashMultimap.create(); }
            static class TagViews implements ValueConverter<Tags, Map<String, Collection<String>>> {
                public Map<String, Collection<String>> toStored(Tags tags) { return tags.all.asMap(); }
                public Tags fromStored(Map<String, Collection<String>> map) { Tags tags = new Tags(); map.forEach(tags.all::putAll); return tags; }
            }
            interface Chain<E> { List<E> toList(); }
        record Links<E>(List<E> toList) implements Chain<E> {}
        static class Chains<E> implements ValueConverter<Chain<E>, List<E>> {
            public List<E> toStored(Chain<E> chain) { return new AbstractList<>() {
                    public E get(int at) { return chain.toList().get(at); }
                    public int size() { return chain.toList().size(); }
                }; }
            public Chain<E> fromStored(List<E> list) { return new Links<>(list); }
        }
        """;

    private static final String BEAN = """
        public static class Bean#N {
            @ReplicatedState final Map<Integer, #T> saved = new HashMap<>();
            @ReplicatedCommand("save") public boolean save(#T value) { saved.put(1, value); return holds(value); }
            @ReplicatedCommand("create") public #T create() { saved.put(2, sample()); return saved.get(2); }
            @ReplicatedCommand(value = "fail", atomic = true) public void fail() { saved.clear(); throw new IllegalStateException("undone"); }
            @ReplicatedCommand("check") public boolean check() { return holds(saved.get(1)) && holds(saved.get(2)); }
            @ReplicatedQuery public #T find() { return saved.get(1); }
            @ReplicatedQuery public boolean accepts(#T value) { return holds(value); }
            static #T sample() { return #SAMPLE; }
            static boolean holds(#T outer) { var v = #INNER; return #HOLDS; }
        }
        """;

    private record Shape(String name, String type, String sample, String holds) {}

    private record Nesting(String type, String wrap, String unwrap) {}

    private static final List<Shape> SHAPES = List.of(
            new Shape("constant", "Status", "Status.OPEN", "v == Status.OPEN"),
            new Shape(
                    "ignoring case",
                    "Sorted",
                    "Sorted.by(String.CASE_INSENSITIVE_ORDER)",
                    "v.map.containsKey(\"CCC\")"),
            new Shape(
                    "reverse order",
                    "Sorted",
                    "Sorted.by(Comparator.reverseOrder())",
                    "v.with(\"b\").equals(\"[ccc, b, a]\")"),
            new Shape(
                    "parent and children",
                    "Order",
                    "new Order(3)",
                    "v.lines.stream().filter(line -> line.order == v).count() == 3"),
            new Shape("constant without final fields", "JpaStatus", "JpaStatus.OPEN", "v == JpaStatus.OPEN"),
            new Shape(
                    "twin of a constant",
                    "JpaStatus",
                    "new JpaStatus(\"open\")",
                    "v != JpaStatus.OPEN && v.label.equals(\"open\")"),
            new Shape("natural order", "Sorted", "Sorted.by(null)", "v.with(\"b\").equals(\"[a, b, ccc]\")"),
            new Shape(
                    "static comparator",
                    "Sorted",
                    "Sorted.by(Sorted.BY_LENGTH)",
                    "v.with(\"zz\").equals(\"[a, zz, ccc]\")"),
            new Shape(
                    "initial comparator",
                    "Sorted",
                    "new Sorted().filled()",
                    "v.map.containsKey(\"c\") && v.with(\"b\").equals(\"[ccc, b, a]\")"),
            new Shape(
                    "comparator behind a view",
                    "Sorted",
                    "Sorted.by(String.CASE_INSENSITIVE_ORDER).wrapped()",
                    "v.map.containsKey(\"CCC\")"),
            new Shape(
                    "business constructor",
                    "Ticket",
                    "new Ticket(\"ab\", 10)",
                    "v.seat.equals(new Seat(2, \"ab\")) && v.price == 15"),
            new Shape(
                    "record as a key",
                    "Map<Seat, String>",
                    "Map.of(new Seat(1, \"a\"), \"ann\")",
                    "\"ann\".equals(v.get(new Seat(1, \"a\")))"),
            new Shape(
                    "constant as a key",
                    "Map<Status, String>",
                    "Map.of(Status.CLOSED, \"ann\")",
                    "\"ann\".equals(v.get(Status.CLOSED))"),
            new Shape("converted collection", "Names", "new Names(List.of(\"a\"))", "v.equals(List.of(\"a\"))"),
            new Shape(
                    "converted to a view",
                    "Tags",
                    "new TagViews().fromStored(Map.of(\"a\", List.of(\"b\")))",
                    "v.all.containsEntry(\"a\", \"b\")"),
            new Shape("Spring's map that ignores case", "Sorted", "Sorted.ofSpring()", "v.map.containsKey(\"CCC\")"),
            new Shape("long chain", "Link", "Link.chain(300)", "v.length() == 300"),
            new Shape("atomic number", "Counted", "new Counted().at(7)", "v.next.get() == 7"),
            new Shape("aggregate root", "Aggregate", "new Aggregate(\"abc\")", "v.id == 3 && v.registers()"),
            new Shape("transient content", "Bag", "new Bag().add(\"a\")", "v.items.equals(List.of(\"a\"))"),
            new Shape(
                    "converted",
                    "Chain<Ticket>",
                    "(Chain<Ticket>) new Links<>(List.of(new Ticket(\"a\", 1)))",
                    "v.toList().get(0).price == 6"));

    private static final List<Nesting> NESTINGS = List.of(
            new Nesting("#", "#", "outer"),
            new Nesting("Box<#>", "new Box<>(#)", "outer.value()"),
            new Nesting("Cell<List<#>>", "new Cell<>(List.of(#))", "outer.value.get(0)"),
            new Nesting(
                    "Map<String, Optional<Choice<#>>>",
                    "Map.of(\"a\", Optional.of(new Some<>(#)))",
                    "((Some<#>) outer.get(\"a\").get()).value()"));

    @SuppressWarnings("NullAway.Init")
    private static CompiledApp app;

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        StringBuilder source = new StringBuilder(TYPES);
        for (int i = 0; i < SHAPES.size() * NESTINGS.size(); i++) {
            Shape shape = SHAPES.get(i % SHAPES.size());
            Nesting nesting = NESTINGS.get(i / SHAPES.size());
            source.append(BEAN.replace("#N", String.valueOf(i))
                    .replace("#T", nesting.type.replace("#", shape.type))
                    .replace("#SAMPLE", nesting.wrap.replace("#", shape.sample))
                    .replace("#INNER", nesting.unwrap.replace("#", shape.type))
                    .replace("#HOLDS", shape.holds));
        }
        app = new CompiledApp(directory, source.toString(), "Chains", "TagViews", "NameLists");
    }

    private static String beanOf(String shape) {
        return "Bean" + SHAPES.stream().map(Shape::name).toList().indexOf(shape);
    }

    @TestFactory
    Stream<DynamicTest> everyShapeBehavesTheSameInEveryPosition() {
        return IntStream.range(0, SHAPES.size() * NESTINGS.size())
                .mapToObj(i -> dynamicTest(
                        SHAPES.get(i % SHAPES.size()).name + " in " + NESTINGS.get(i / SHAPES.size()).type,
                        () -> app.run("Bean" + i, member -> checkPositions("Bean" + i, member))));
    }

    @TestFactory
    Stream<DynamicTest> shapesReachAClient() {
        return Stream.of("constant", "ignoring case", "parent and children", "record as a key")
                .map(shape -> dynamicTest(shape, () -> {
                    Class<?> bean = app.type(beanOf(shape));
                    app.run(
                            LoopbackMember.client(bean).withClassLoader(bean.getClassLoader()),
                            beanOf(shape),
                            client -> checkPositions(beanOf(shape), client));
                }));
    }

    private static void checkPositions(String bean, CompiledApp.Running member) throws IOException {
        assertThat(member.call("save", app.call(bean, "sample"))).as("argument").isEqualTo(true);
        assertThat(member.call("accepts", app.call(bean, "sample")))
                .as("argument of a query")
                .isEqualTo(true);
        assertThat(app.call(bean, "holds", member.call("create"))).as("result").isEqualTo(true);
        assertThat(app.call(bean, "holds", member.call("find")))
                .as("result of a query")
                .isEqualTo(true);
        List<String> digests = member.digests();
        restoreAtItsFormatLevel(member, member.node().writeSnapshot());
        assertThat(member.digests()).isEqualTo(digests);
        assertThat(member.call("check")).as("restored").isEqualTo(true);
        assertThatThrownBy(() -> member.call("fail")).hasMessage("undone");
        assertThat(member.call("check")).as("rolled back").isEqualTo(true);
        assertThat(member.node().warnings()).doesNotContainKeys("inexactValues", "uncopiedState");
    }

    /** A snapshot without a level might be one of preview 4, in which a twin looks like the copy of a constant. */
    static void restoreAtItsFormatLevel(CompiledApp.Running member, byte[] snapshot) throws IOException {
        CallSuite.member(member.context()).getBean(ReplicatedStateMachine.class).restore(new StoredSnapshot() {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(snapshot);
            }

            @Override
            public int formatLevel() {
                return member.node().formatLevel();
            }
        });
    }

    @Test
    void lowerLevelWritesNoSnapshotThatPreview4CannotRead() {
        app.run(beanOf("reverse order"), member -> {
            member.node().setFormatLevel(3);
            member.call("create");
            assertThatThrownBy(member.node()::writeSnapshot).hasMessageContaining("run any command");
        });
    }
}
