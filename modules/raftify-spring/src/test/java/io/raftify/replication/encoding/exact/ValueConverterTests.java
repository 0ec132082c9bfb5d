package io.raftify.replication.encoding.exact;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.replication.CompiledApp;
import io.raftify.replication.JsonCaller;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.TypePositions;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.outcome.ExceptionFields;
import io.raftify.replication.types.Converter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;
import org.springframework.test.util.ReflectionTestUtils;
import tools.jackson.databind.json.JsonMapper;

@NullMarked
@Tag("extended")
class ValueConverterTests {

    private static final String SHOP = """
        public static class Span {
            long millis;
            Span(long millis) { this.millis = millis; }
            public boolean equals(Object other) { return other instanceof Span span && millis == span.millis; }
            public int hashCode() { return (int) millis; }
            public String toString() { return millis + "ms"; }
        }
        #MARK static class Spans implements ValueConverter<Span, Long> {
            public Long toStored(Span span) { return span.millis / #UNIT; }
            public Span fromStored(Long stored) { return new Span(stored * #UNIT); }
        }
        record Trip(Span span) {}
        public static class Late extends RuntimeException { Span by; }
        public static class Heap {
            @ReplicatedState Span span;
            @ReplicatedCommand("set") public Span set(Span given) { span = given; return span; }
            @ReplicatedCommand("make") public void make(long millis) { span = of(millis); }
            @ReplicatedQuery public Span get() { return span; }
            static Span of(long millis) { return new Span(millis); }
        }
        public static class Stored {
            @ReplicatedState final StoredMap<Span, Trip> trips = StoredMap.create();
            final StoredIndex<Trip, Span, Trip> bySpan = trips.index(Trip.class);
            @ReplicatedCommand("put") public void put(long key, long value) {
                trips.put(new Span(key), new Trip(new Span(value)));
                trips.get(new Span(key)).span().millis++;
            }
            @ReplicatedQuery public String find(long value) {
                return trips.keySet() + " " + bySpan.get(new Trip(new Span(value))).toList();
            }
        }
        """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private CompiledApp version(String unit, String mark) throws IOException {
        return new CompiledApp(directory, SHOP.replace("#UNIT", unit).replace("#MARK", mark), "Spans");
    }

    @Test
    void convertsInEveryPosition() throws IOException {
        CompiledApp app = version("10", "");
        Object span = app.call("Heap", "of", 20L);
        app.run("Heap", member -> {
            assertThat(member.call("set", span)).isEqualTo(span);
            ReflectionTestUtils.setField(member.call("get"), "millis", 30L);
            member.node().restore(member.node().writeSnapshot());
            assertThat(member.call("get")).isEqualTo(span);
            JsonCaller json =
                    new JsonCaller(member.context(), new JsonMapper());
            assertThat(json.command("set", "[7]", "")).isEqualTo("7");
            assertThat(member.call("get")).hasToString("70ms");
        });
        app.run("Stored", member -> {
            for (CompiledApp.Running trips : List.of(
                    member,
                    new CompiledApp.Running(
                            member.context(), member.node(), BeanUtils.instantiateClass(app.type("Stored"))))) {
                trips.call("put", 100L, 10L);
                trips.call("put", -20L, 30L);
                member.node().restore(member.node().writeSnapshot());
                assertThat(trips.call("find", 30L)).isEqualTo("[-20ms, 100ms] [-20ms=Trip[span=30ms]]");
            }
        });
        Exception late = (Exception) BeanUtils.instantiateClass(app.type("Late"));
        ReflectionTestUtils.setField(late, "by", span);
        assertThat(ExceptionFields.create(late.getClass(), null, null, ExceptionFields.write(late, 4)))
                .hasFieldOrPropertyWithValue("by", span);
    }

    @Test
    void convertedValueIsAComponentOfAPrefix() throws IOException {
        String source = SHOP.replace("#UNIT", "10").replace("#MARK", "") + """
                record Leg<T>(T span, int number) {}
                public static class Legs {
                    @ReplicatedState final StoredMap<Leg<Span>, Long> legs = StoredMap.create();
                    @ReplicatedCommand("add") public String add(long millis) {
                        legs.put(new Leg<>(new Span(millis), legs.size()), millis);
                        return legs.withPrefix(new Trip(new Span(20))).values().toString();
                    }
                }
                """;
        new CompiledApp(directory, source, "Spans").run("Legs", member -> {
            assertThat(member.call("add", 10L)).isEqualTo("[]");
            assertThat(member.call("add", 20L)).isEqualTo("[20]");
            assertThat(member.call("add", 30L)).isEqualTo("[20]");
            assertThat(member.call("add", 20L)).isEqualTo("[20, 20]");
        });
    }

    @Test
    void valueThatTheConverterChangesIsRejected() throws IOException {
        CompiledApp app = version("10", "");
        String reason = "Spans would restore another Span";
        app.run("Heap", member -> {
            assertThatThrownBy(() -> member.call("set", app.call("Heap", "of", 25L)))
                    .isInstanceOf(UnsupportedArgumentException.class)
                    .hasMessageContaining(reason);
            member.call("make", 25L);
            assertThatThrownBy(member.node()::writeSnapshot).hasMessageContaining(reason);
        });
        app.run("Stored", member -> {
            assertThatThrownBy(() -> member.call("put", 25L, 10L)).hasMessageContaining(reason);
            assertThatThrownBy(() -> member.call("put", 10L, 25L)).hasMessageContaining(reason);
            assertThat(member.call("find", 10L)).isEqualTo("[] []");
        });
    }

    @Test
    void editedOrRemovedConverterReadsNothingUntilTheEditIsConfirmed() throws Exception {
        CompiledApp first = version("10", "");
        CompiledApp edited = version("5 / 2", "");
        CompiledApp removed =
                new CompiledApp(directory, SHOP.replace("#UNIT", "10").replace("#MARK", ""));
        String mark = "@Formerly(\"" + fingerprint(first) + ", now " + fingerprint(edited) + "\")";
        CompiledApp confirmed = version("5 / 2", mark);
        for (TypePositions.Position position : TypePositions.Position.values()) {
            if (position == TypePositions.Position.ARGUMENT_KEY) {
                continue;
            }
            TypePositions.Data data = position.declare(spanOf(first)).write(first.call("Heap", "of", 0L));

            assertThatThrownBy(() -> position.declare(spanOf(edited)).read(data), "%s", position)
                    .hasMessageContaining(mark);
            assertThat(position.declare(spanOf(confirmed)).read(data)).hasToString("0ms");
            if (position.allows(spanOf(removed))) {
                assertThatThrownBy(() -> position.declare(spanOf(removed)).read(data), "%s", position)
                        .hasMessageContaining(
                                position == TypePositions.Position.RESULT ? "cannot be decoded" : "now has none");
                TypePositions.Data plain = position.declare(spanOf(removed)).write(removed.call("Heap", "of", 0L));
                assertThatThrownBy(() -> position.declare(spanOf(first)).read(plain), "%s", position)
                        .hasMessageContaining("without the converter");
            }
        }
        version("1000", mark)
                .context("Heap")
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("was edited since its @Formerly"));
    }

    /** The value is in stored data, so it must not change. */
    @Test
    void fingerprintIgnoresNamesAndLines() throws IOException {
        CompiledApp renamed = new CompiledApp(
                directory,
                SHOP.replace("#UNIT", "\n10")
                        .replace("#MARK", "")
                        .replace("Spans", "Other")
                        .replace("stored", "number"),
                "Other");

        assertThat(fingerprint(renamed))
                .isEqualTo(fingerprint(version("10", "")))
                .isEqualTo("b723f1de");
    }

    @Test
    void converterThatIsOnlyABeanFailsTheStart() throws IOException {
        new CompiledApp(directory, SHOP.replace("#UNIT", "10").replace("#MARK", ""))
                .context("Heap", "Spans")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("META-INF/spring.factories"));
    }

    private static ResolvableType spanOf(CompiledApp app) {
        return ResolvableType.forClass(app.type("Span"));
    }

    private static String fingerprint(CompiledApp app) {
        return Objects.requireNonNull(Converter.of(app.type("Span")))
                .storedName()
                .substring(1);
    }

    @Test
    void nestedViewsAreCopied() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class Grid { final List<List<String>> rows; Grid(List<List<String>> rows) { this.rows = rows; } }
                record Cells(List<List<String>> rows) {}
                static class Grids implements ValueConverter<Grid, Cells> {
                    public Cells toStored(Grid grid) {
                        return new Cells(grid.rows.stream().map(row -> com.google.common.collect.Lists.transform(row, String::trim)).toList());
                    }
                    public Grid fromStored(Cells cells) { return new Grid(cells.rows()); }
                }
                public static class Sheet {
                    @ReplicatedState Grid grid;
                    @ReplicatedCommand("fill") public void fill() { grid = new Grid(List.of(new ArrayList<>(List.of("a")))); }
                    @ReplicatedCommand("clear") public void clear() { grid.rows.get(0).clear(); }
                    @ReplicatedQuery public Grid get() { return grid; }
                }
                """, "Grids");
        app.run("Sheet", member -> {
            member.call("fill");
            Object before = member.call("get");
            byte[] snapshot = member.node().writeSnapshot();
            member.call("clear");
            member.node().restore(snapshot);

            assertThat(List.of(before, member.call("get"))).extracting("rows").containsOnly(List.of(List.of("a")));
        });
    }

    @Test
    void whatEqualsIgnoresIsCheckedToo() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class User {
                    final String name; final List<String> roles; int cachedHash;
                    User(String name, List<String> roles) { this.name = name; this.roles = roles; }
                    public boolean equals(Object other) { return other instanceof User; }
                    static User of(String name, List<String> roles) { User made = new User(name, roles); made.cachedHash = 7; return made; }
                }
                static class Users implements ValueConverter<User, List<String>> {
                    public List<String> toStored(User user) { return user.roles; }
                    public User fromStored(List<String> roles) { return new User("ann", List.of()); }
                }
                public static class Team {
                    @ReplicatedState User lead;
                    @ReplicatedCommand("set") public void set(User user) { lead = user; }
                }
                """, "Users");
        app.run("Team", member -> {
            member.call("set", app.call("User", "of", "ann", List.of()));
            for (Object changed : List.of(
                    app.call("User", "of", "bob", List.of()), app.call("User", "of", "ann", List.of("admin")))) {
                assertThatThrownBy(() -> member.call("set", changed))
                        .hasMessageContaining("would restore another User");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "interface Scale { long of(long n); } static class Cents implements Scale { public long of(long n) { return n * #; } } static class Spans implements Base { final Scale scale = new Cents(); public Span fromStored(Row row) { return new Span(scale.of(row.n)); } } enum Unit {}",
                "interface Scaled extends Base { default Span fromStored(Row row) { return new Span(row.n * #); } } static class Spans implements Scaled {} enum Unit {}",
                "static class Spans implements Base { public Span fromStored(Row row) { return new Span(row.n * row.unit.factor); } } enum Unit { CENT(#); final int factor; Unit(int factor) { this.factor = factor; } }"
            })
    void fingerprintCoversCodeThatIsReachedIndirectly(String converter) throws IOException {
        String source =
                "record Span(long n) {} record Row(long n, Unit unit) {} interface Base extends ValueConverter<Span, Row> { default Row toStored(Span span) { return null; } }"
                        + converter;
        assertThat(fingerprint(new CompiledApp(directory, source.replace("#", "100"), "Spans")))
                .isNotEqualTo(fingerprint(new CompiledApp(directory, source.replace("#", "10"), "Spans")));
    }

    @Test
    void nestedPropertiesThatEqualsIgnoresAreChecked() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                record Address(String city, List<String> lines) {}
                static class User {
                    private final Address address; private final Map<String, String> cache = new HashMap<>();
                    User(Address address) { this.address = address; }
                    public Address getAddress() { return address; }
                    public boolean equals(Object other) { return other instanceof User; }
                    static User of(String city, String line) { User made = new User(new Address(city, List.of(line))); made.cache.put("a", "b"); return made; }
                }
                static class Users implements ValueConverter<User, String> {
                    public String toStored(User user) { return ""; }
                    public User fromStored(String text) { return new User(new Address("Oslo", List.of("1"))); }
                }
                public static class Team {
                    @ReplicatedState User lead;
                    @ReplicatedCommand("set") public void set(User user) { lead = user; }
                }
                """, "Users");
        app.run("Team", member -> {
            member.call("set", app.call("User", "of", "Oslo", "1"));
            for (Object changed : List.of(app.call("User", "of", "Rome", "1"), app.call("User", "of", "Oslo", "2"))) {
                assertThatThrownBy(() -> member.call("set", changed))
                        .hasMessageContaining("would restore another User");
            }
        });
    }

    @Test
    void elementsAndKeysAreCheckedAndALostPrivateFieldIsNamed() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                record Role(String label) {
                    public boolean equals(Object other) { return other instanceof Role; }
                    public int hashCode() { return 1; }
                }
                static class User {
                    public final Set<Role> roles;
                    public final Map<String, Integer> limits;
                    private final List<String> notes = new ArrayList<>();
                    private final Map<String, String> cache = new HashMap<>();
                    private String text;
                    User(String role, String key) { roles = Set.of(new Role(role)); limits = Map.of(key, 1); }
                    public boolean equals(Object other) { return other instanceof User; }
                    public String toString() { if (text == null) text = "user"; return text; }
                    static User of(String role, String key, List<String> notes) {
                        User made = new User(role, key);
                        made.notes.addAll(notes);
                        made.cache.put("a", made.toString());
                        return made;
                    }
                }
                static class Users implements ValueConverter<User, String> {
                    public String toStored(User user) { return ""; }
                    public User fromStored(String text) { return new User("guest", "day"); }
                }
                public static class Team {
                    @ReplicatedState User lead;
                    @ReplicatedCommand("set") public void set(User user) { lead = user; }
                }
                """, "Users");
        app.run("Team", member -> {
            member.call("set", app.call("User", "of", "guest", "day", List.of()));
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");

            for (Object changed : List.of(
                    app.call("User", "of", "admin", "day", List.of()),
                    app.call("User", "of", "guest", "week", List.of()))) {
                assertThatThrownBy(() -> member.call("set", changed))
                        .hasMessageContaining("would restore another User");
            }
            member.call("set", app.call("User", "of", "guest", "day", List.of("late")));
            assertThat(member.node().warnings().get("inexactValues")).contains("User.notes");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"equals", "matches"})
    void lossesThatNoPropertyShowsAreNamed(String equals) throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                record Lines(List<String> all) implements Iterable<String> {
                    public Iterator<String> iterator() { return all.iterator(); }
                }
                static class Note {
                    private final Object lock = new java.util.concurrent.locks.ReentrantLock();
                    private final Date due = new Date(0);
                    private final Random dice = new Random(1);
                    private final transient Lines lines = new Lines(new ArrayList<>());
                    private transient int views;
                    public boolean #EQUALS(Object other) { return other instanceof Note; }
                    Note edit() { due.setTime(1); dice.nextInt(); lines.all().add("a"); views++; return this; }
                    static Note edited() { return new Note().edit(); }
                }
                static class Notes implements ValueConverter<Note, String> {
                    public String toStored(Note note) { return ""; }
                    public Note fromStored(String text) { return new Note(); }
                }
                public static class Board {
                    @ReplicatedState int count;
                    @ReplicatedCommand("pin") public void pin(List<Note> notes) {}
                }
                """.replace("#EQUALS", equals), "Notes");
        app.run("Board", member -> {
            member.call("pin", List.of(BeanUtils.instantiateClass(app.type("Note"))));
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");

            Object note = app.call("Note", "edited");
            member.call("pin", List.of(note, note));
            assertThat(member.node().warnings().get("inexactValues"))
                    .contains(
                            "Note.due", "Note.dice", "Note.lines", "Note.views", "a mutable Note is referenced twice");
        });
    }
}
