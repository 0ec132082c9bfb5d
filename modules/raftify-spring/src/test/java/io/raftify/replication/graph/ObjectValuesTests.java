package io.raftify.replication.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.HashMultimap;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.CompiledApp;
import io.raftify.replication.DeterminismCheck;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.ReplicationSettings;
import io.raftify.replication.TypePositions;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.outcome.OutcomeReader;
import io.raftify.replication.outcome.QueryResults;
import io.raftify.replication.wire.CommandOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;
import org.springframework.test.util.ReflectionTestUtils;

/** Values that a tree does not hold: what is refused, and what happens to them when the application changes. */
@NullMarked
@Tag("extended")
class ObjectValuesTests {

    private static final String STATUS = """
        static final class Status {
            static final Status OPEN = new Status("open");
            final String label;
            private Status(String label) { this.label = label; }
        }
        record Row(Set<Status> all) { Row { all = Set.copyOf(all); } }
        public static class Tickets {
            @ReplicatedState Status status;
            @ReplicatedState final StoredMap<Long, Row> rows = StoredMap.create();
            @ReplicatedCommand("open") public void open() { status = Status.OPEN; rows.put(1L, new Row(Set.of(status))); }
            @ReplicatedQuery public String state() { return (status == Status.OPEN) + " " + rows.get(1L).all().contains(Status.OPEN); }
        }
        """;

    private static final String ORDERS = """
        static class Order { int total = 7; List<Line> lines = List.of(), returned = List.of(); Set<Line> set = new HashSet<>(); }
        static class Line { Order order; int number; BigDecimal price; }
        public static class Orders {
            @ReplicatedState String last = "";
            @ReplicatedCommand(value = "save", version = 1) public void save(Order order) {
                order.lines.add(new Line());
                last = order.total + " " + order.returned.size() + " " + numbers(order);
            }
            @ReplicatedQuery public String last() { return last; }
            static String numbers(Order order) { return order.set.stream().map(line -> line.number).toList().toString(); }
            static Order sample(String price) {
                Order order = new Order();
                for (int i = 0; i < 20; i++) {
                    Line line = new Line();
                    line.order = order;
                    line.number = i;
                    line.price = new BigDecimal(price);
                    order.set.add(line);
                }
                return order;
            }
        }
        """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void constantSurvivesARestartAnEditAndARename() throws IOException {
        new CompiledApp(directory, STATUS).run("Tickets", first -> {
            first.call("open");
            for (String source : List.of(
                    STATUS, STATUS.replace("Status(\"open\")", "Status(\"new\")"), STATUS.replace("OPEN", "NEW"))) {
                new CompiledApp(directory, source).run("Tickets", next -> {
                    next.node().restore(first.node().writeSnapshot());
                    assertThat(next.call("state")).isEqualTo("true true");
                });
            }
        });
    }

    @Test
    void lowerLevelKeepsAConstantInTheHeapAndItsRowsAsReleased() throws IOException {
        new CompiledApp(directory, STATUS).run("Tickets", member -> {
            member.node().setFormatLevel(3);
            member.call("open");
            member.node().restore(member.node().writeSnapshot());
            assertThat(member.call("state")).isEqualTo("true false");
        });
    }

    @Test
    void graphArrivesModifiableInItsOrderAndWithinTheBounds() throws IOException {
        CompiledApp app = new CompiledApp(directory, ORDERS);
        app.run("Orders", member -> {
            Object order = app.call("Orders", "sample", "1");
            member.call("save", order);
            assertThat(member.call("last")).isEqualTo("7 0 " + app.call("Orders", "numbers", order));
            assertThatThrownBy(() -> member.call("save", app.call("Orders", "sample", "1e300000000")))
                    .isInstanceOf(UnsupportedArgumentException.class);
        });
    }

    @Test
    void upcasterMovesAGraphButCannotReadIt() throws IOException {
        CompiledApp before = new CompiledApp(directory, ORDERS);
        CompiledApp after = new CompiledApp(
                directory,
                ORDERS.replace("version = 1", "version = 2")
                        .replace("save(Order", "save(int count, Order")
                        .replace("int total = 7", "long total"));
        before.run("Orders", first -> {
            first.call("save", before.call("Orders", "sample", "1"));
            byte[] entry = first.node().entries().get(0);
            after.run(
                    after.context("Orders")
                            .withBean(
                                    CommandUpcaster.class,
                                    () -> new CommandUpcaster("save", 1, arguments -> arguments.insert(0, 1))),
                    "Orders",
                    next -> {
                        next.node().arrives(entry).join();
                        assertThat(next.call("last")).isEqualTo(first.call("last"));
                    });
            after.run(
                    after.context("Orders")
                            .withBean(
                                    CommandUpcaster.class,
                                    () -> new CommandUpcaster(
                                            "save",
                                            1,
                                            arguments -> arguments.insert(
                                                    0,
                                                    arguments
                                                            .get(0)
                                                            .path("total")
                                                            .asInt(0)))),
                    "Orders",
                    next -> assertThatThrownBy(() -> next.node().arrives(entry).join())
                            .hasMessageContaining("can only move or drop"));
        });
    }

    @Test
    void oneStartNamesEveryProblemOnce() throws IOException {
        new CompiledApp(directory, """
        static class Entity { Date created; Object any; Entity parent; tools.jackson.databind.JsonNode json; }
        public static class One {
            @ReplicatedState List<Entity> all = new ArrayList<>();
            @ReplicatedState Thread thread;
                    @ReplicatedState com.google.common.collect.Table<String, String, Entity> table;
            @ReplicatedCommand("save") public Entity save(Entity entity, List<?> extra) { return entity; }
        }
        public static class Two {
            @ReplicatedState com.google.protobuf.Timestamp time;
                    record ByTags(List<String> tags) {}
                    record ByColor(String color) {}
                    record Row(int[] sizes, List<String> notes) {}
                    @ReplicatedState final StoredMap<Long, Row> mutable = StoredMap.create();
                    @ReplicatedState final StoredMap<Long, String> rows = StoredMap.create();
                    final StoredIndex<ByTags, Long, String> byTags = rows.index(ByTags.class);
                    final StoredIndex<ByColor, Long, String> byColor = rows.index(ByColor.class);
            @ReplicatedCommand("tag") public void tag(com.google.common.collect.HashMultimap<String, String> tags) {}
        }
        """)
                .context("One", "Two")
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(ReplicatedBeanException.class)
                        .message()
                        .containsOnlyOnce("Entity.created")
                        .containsOnlyOnce("Entity.any")
                        .contains(
                                "'extra'",
                                "ByTags cannot be an index",
                                "ByColor has the component",
                                "'sizes'",
                                "'notes'",
                                "'thread'",
                                "ValueConverter<JsonNode, String>",
                                "ValueConverter<Timestamp, String>",
                                "HashMultimap keeps its content in transient fields")
                        .doesNotContain("seal it"));
    }

    @Test
    void transientContentIsRejectedAndACacheIsOmitted() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
        static class Post {
            static final Post DRAFT = new Post();
            com.google.common.collect.HashMultimap<String, String> tags;
            transient Object cache;
        }
        public static class Posts {
            @ReplicatedState int count;
            @ReplicatedCommand("add") public boolean add(Post post) { count++; return post.cache == null; }
        }
        """);
        app.run("Posts", member -> {
            Object post = BeanUtils.instantiateClass(app.type("Post"));
            HashMultimap<String, String> tags = HashMultimap.create();
            ReflectionTestUtils.setField(post, "tags", tags);
            ReflectionTestUtils.setField(post, "cache", new Object());
            assertThat(member.call("add", post)).isEqualTo(true);

            tags.put("a", "b");
            assertThatThrownBy(() -> member.call("add", post))
                    .isInstanceOf(UnsupportedArgumentException.class)
                    .hasMessageContaining("HashMultimap keeps its content");
            assertThat(member.node().warnings().get("inexactValues")).contains("HashMultimap", "Post.DRAFT");
        });
    }

    @Test
    void whatATreeOrASnapshotOmitsIsNamed() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class Address { String city; }
                static class Country { final String code = "se"; }
                static class Order {
                    Address billing, shipping; Country from, to; HashSet<Address> earlier = new HashSet<>();
                    transient int discount; transient Object lock = new Object();
                }
                static class Codes { Map<String, Integer> byLength; }
                public static class Orders {
                    @ReplicatedState Codes codes = new Codes();
                    @ReplicatedCommand("save") public void save(Order order) {}
                    @ReplicatedCommand("sort") public void sort() {
                        codes.byLength = Collections.unmodifiableMap(new TreeMap<>(Comparator.comparing(String::length)));
                    }
                    static Order sample(boolean shared, int discount) {
                        Order order = new Order();
                        order.from = order.to = new Country();
                        order.billing = new Address();
                        order.shipping = shared ? order.billing : new Address();
                        order.discount = discount;
                        for (int i = 0; i < 20; i++) { Address each = new Address(); each.city = "c" + i; order.earlier.add(each); }
                        return order;
                    }
                }
                """);
        app.run("Orders", member -> {
            member.call("save", app.call("Orders", "sample", false, 0));
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");

            member.call("save", app.call("Orders", "sample", true, 5));
            member.call("sort");
            member.node().writeSnapshot();
            assertThat(member.node().warnings().get("inexactValues"))
                    .contains("Order.shipping", "Order.discount", "Codes.byLength");
        });
    }

    @Test
    void storedValueThatWouldStopIgnoringCaseIsRejected() throws IOException {
        new CompiledApp(directory, """
                static final class Mail { final Map<String, String> headers; Mail(Map<String, String> headers) { this.headers = headers; } }
                public static class Mails {
                    @ReplicatedState final StoredMap<Long, Mail> rows = StoredMap.create();
                    @ReplicatedCommand("add") public boolean add() {
                        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
                        headers.put("To", "ann");
                        rows.put(1L, new Mail(headers));
                        return rows.get(1L).headers.containsKey("To");
                    }
                }
                """).run("Mails", member -> {
            assertThatThrownBy(() -> member.call("add"))
                    .hasMessageContaining("Mail.headers would no longer ignore the case");
            member.node().setFormatLevel(3);
            assertThat(member.call("add")).isEqualTo(true);
        });
    }

    @Test
    void resultOfAnotherVersionKeepsItsConstantOrIsRefused() throws Exception {
        String source = STATUS + """
                static class Ticket {
                    static final Comparator<String> BY_LENGTH = Comparator.comparing(String::length);
                    Status status; Set<String> tags; String note = "new";
                    static Ticket sample() { Ticket made = new Ticket(); made.status = Status.OPEN; made.tags = new TreeSet<>(BY_LENGTH); return made; }
                    static boolean isExact(Ticket read) { return read.status == Status.OPEN && read.tags instanceof TreeSet; }
                }
                """;
        CompiledApp writer = new CompiledApp(directory, source);
        CompiledApp withoutNote = new CompiledApp(directory, source.replace("String note = \"new\";", ""));
        CompiledApp withoutComparator = new CompiledApp(directory, source.replace("BY_LENGTH", "OTHER"));
        Function<CompiledApp, ReplicatedMethod> command =
                app -> TypePositions.command(ResolvableType.forClass(app.type("Ticket")));
        CborCommandCodec codec = new CborCommandCodec(new CborFormat());
        CommandOutcome outcome = QueryResults.write(
                        codec,
                        command.apply(writer),
                        writer.call("Ticket", "sample"),
                        CommandOutcome.newBuilder().setCodec(codec.id()))
                .build();
        Supplier<OutcomeReader> reader =
                () -> new OutcomeReader(new Codecs(new CborCommandCodec(new CborFormat()), List.of()));

        Object read = Objects.requireNonNull(reader.get().value(command.apply(withoutNote), outcome, null));
        assertThat(withoutNote.call("Ticket", "isExact", read)).isEqualTo(true);
        assertThatThrownBy(() -> reader.get().value(command.apply(withoutComparator), outcome, null))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("comparator");
    }

    @Test
    void stateKeepsTheComparatorThatAnArgumentBrought() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class Request {
                    static final Comparator<String> BY_LENGTH = Comparator.comparing(String::length);
                    Set<String> named = new TreeSet<>(BY_LENGTH), initial = new TreeSet<>(Comparator.comparing((String key) -> -key.charAt(0)));
                }
                public static class Orders {
                    @ReplicatedState final List<Set<String>> all = new ArrayList<>();
                    @ReplicatedCommand("save") public void save(Request request) { all.add(request.named); all.add(request.initial); }
                    @ReplicatedCommand("fill") public String fill() { all.forEach(set -> set.addAll(List.of("aa", "b", "ccc"))); return all.toString(); }
                }
                """);
        app.run(
                "Orders",
                first -> app.run("Orders", next -> {
                    first.call("save", BeanUtils.instantiateClass(app.type("Request")));
                    next.node().restore(first.node().writeSnapshot());
                    assertThat(next.call("fill")).isEqualTo("[[b, aa, ccc], [ccc, b, aa]]");
                }));
    }

    @Test
    void typeWithRecordKeysMayBeNull() throws IOException {
        new CompiledApp(directory, """
                record Slot(int row, int column) {}
                static class Stock { Map<Slot, Integer> counts; }
                public static class Stocks {
                    @ReplicatedState Stock stock;
                    @ReplicatedCommand("set") public Stock set(Stock given) { return stock = given; }
                }
                """)
                .run(
                        "Stocks",
                        member -> assertThat(member.call("set", new Object[1])).isEqualTo("nothing"));
    }

    @Test
    void oneStrictStartNamesTypesAndCodeTogether() throws IOException {
        new CompiledApp(directory, """
                static class Entity { Date created; @Derived long total = 1; String id = UUID.randomUUID().toString(); }
                public static class Rows {
                    @ReplicatedState final List<Entity> all = new ArrayList<>();
                    @ReplicatedCommand("add") public void add() { all.add(new Entity()); }
                }
                """)
                .context("Rows")
                .withBean(
                        "level",
                        ReplicationSettings.class,
                        () -> new ReplicationSettings(
                                "n1", Duration.ofMinutes(1), Duration.ofMinutes(1), DeterminismCheck.STRICT, null),
                        bean -> bean.setPrimary(true))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "Entity.created", "Entity.total has an initial value", "makes a random id")
                        .hasMessageNotContaining("not replicated"));
    }

    @Test
    void wrappedMapKeepsSortingAndTheFieldsOfASubclassAreNamed() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class Labeled extends TreeMap<String, Integer> { String label = "a"; }
                static class Box {
                    Map<String, Integer> map;
                    static Box of(boolean wrapped) { Box box = new Box(); box.map = wrapped ? Collections.synchronizedMap(new TreeMap<>()) : new Labeled(); return box; }
                    static String filled(Box box) { box.map.put("b", 1); box.map.put("a", 2); return box.map.toString(); }
                }
                public static class Boxes {
                    @ReplicatedState Box kept;
                    @ReplicatedCommand("fill") public String fill(Box box) { kept = Box.of(true); return Box.filled(box); }
                    @ReplicatedQuery public Box get() { return kept; }
                }
                """);
        app.run("Boxes", member -> {
            assertThat(member.call("fill", app.call("Box", "of", true))).isEqualTo("{a=2, b=1}");
            assertThat(app.call("Box", "filled", member.call("get"))).isEqualTo("{a=2, b=1}");
            member.call("fill", app.call("Box", "of", false));
            assertThat(member.node().warnings().get("inexactValues"))
                    .contains("Labeled in Box.map would lose its own fields");
        });
    }

    @Test
    void argumentThatWouldStopEvictingOrSortingIsNamed() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class Box {
                    Map<String, Boolean> map;
                    Set<String> set;
                    static Map<String, Boolean> recent() {
                        return new LinkedHashMap<>() {
                            @Override protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) { return size() > 2; }
                        };
                    }
                    static Box of(String kind) {
                        Box box = new Box();
                        switch (kind) {
                            case "map" -> box.map = recent();
                            case "set" -> box.set = Collections.newSetFromMap(recent());
                            case "sorted" -> box.set = Collections.newSetFromMap(new TreeMap<>());
                            default -> {
                                box.map = new LinkedHashMap<>() {{ put("a", true); }};
                                box.set = Collections.newSetFromMap(new java.util.concurrent.ConcurrentHashMap<>());
                            }
                        }
                        return box;
                    }
                }
                public static class Boxes {
                    @ReplicatedState Box kept;
                    @ReplicatedCommand("plain") public void plain(Box box) { kept = box; }
                    @ReplicatedCommand("map") public void map(Box box) { kept = box; }
                    @ReplicatedCommand("set") public void set(Box box) { kept = box; }
                    @ReplicatedCommand("sorted") public void sorted(Box box) { kept = box; }
                }
                """);
        Map.of(
                        "map", "in Box.map would no longer remove its eldest entries",
                        "set", "in Box.set would lose the map behind it",
                        "sorted", "in Box.set would lose the map behind it")
                .forEach((kind, clause) -> app.run("Boxes", member -> {
                    member.call("plain", app.call("Box", "of", "plain"));
                    assertThat(member.node().warnings()).doesNotContainKey("inexactValues");
                    member.call(kind, app.call("Box", "of", kind));
                    assertThat(member.node().warnings().get("inexactValues")).contains(clause);
                }));
    }

    @Test
    void typeVariableOfACommandStandsForItsGenericBound() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class Box<T> {
                    T content;
                    static Box<Long> of() { Box<Long> box = new Box<>(); box.content = 7L; return box; }
                    static Object open(Box<?> box) { return box.content; }
                }
                public static class Boxes {
                    @ReplicatedState long sum;
                    @ReplicatedCommand("save") public <S extends Box<Long>> S save(S box) { sum += box.content; return box; }
                }
                public static class Choices {
                    @ReplicatedState String last;
                    @ReplicatedCommand("choose") public <E extends Enum<E>> void choose(E choice) { last = choice.name(); }
                }
                """);
        app.run(
                "Boxes",
                member -> assertThat(app.call("Box", "open", member.call("save", app.call("Box", "of"))))
                        .isEqualTo(7L));
        assertThatThrownBy(() -> app.run("Choices", member -> {}))
                .hasStackTraceContaining("The argument 'choice' cannot be encoded");
    }

    @Test
    void partOfAConstantKeepsItsIdentityAndTheDigest() throws IOException {
        String source = """
                static final class Unit { final String code = "EUR"; }
                static final class Money { final Unit unit = new Unit(); }
                static final class Plan {
                    static final Plan BASIC = new Plan();
                    final Money price = new Money(), fee = new Money();
                    final Map<String, List<Money>> extras = Map.of("a", List.of(new Money()), "b", List.of(new Money(), new Money()));
                }
                static class Contract { Money before; Plan plan; Money after, own; }
                public static class Contracts {
                    @ReplicatedState Contract one = new Contract();
                    @ReplicatedCommand("price") public void price() { one.before = Plan.BASIC.fee; one.after = Plan.BASIC.extras.get("b").get(1); one.own = new Money(); }
                    @ReplicatedCommand("plan") public void plan() { one.plan = Plan.BASIC; }
                    @ReplicatedQuery public boolean isShared() { return one.before == one.plan.fee && one.after == one.plan.extras.get("b").get(1); }
                }
                """;
        new CompiledApp(directory, source)
                .run(
                        "Contracts",
                        first -> new CompiledApp(directory, source).run("Contracts", next -> {
                            first.call("price");
                            byte[] onlyParts = first.node().writeSnapshot();
                            first.call("plan");
                            for (byte[] snapshot : List.of(first.node().writeSnapshot(), onlyParts)) {
                                next.node().restore(snapshot);
                                next.call("plan");
                                assertThat(next.digests()).isEqualTo(first.digests());
                                assertThat(next.call("isShared")).isEqualTo(true);
                            }
                        }));
    }

    @ParameterizedTest
    @ValueSource(strings = {"private", "public"})
    void rollbackBelowLevel4CopiesAConstantAsReleasedAndTheCopyIsNamed(String constructor) throws IOException {
        CompiledApp app = new CompiledApp(directory, STATUS.replace("private", constructor) + """
                public static class Desk {
                    @ReplicatedState Status status;
                    @ReplicatedCommand("open") public void open() { status = Status.OPEN; }
                    @ReplicatedCommand(value = "fail", atomic = true) public void fail() { status = null; throw new IllegalStateException("no"); }
                    @ReplicatedQuery public boolean isOpen() { return status == Status.OPEN; }
                }
                """);
        for (int level : List.of(3, 4)) {
            app.run(
                    "Desk",
                    first -> app.run("Desk", next -> {
                        first.node().setFormatLevel(level);
                        first.call("open");
                        first.node().restore(first.node().writeSnapshot());
                        assertThat(first.node().warnings()).doesNotContainKey("inexactValues");
                        assertThatThrownBy(() -> first.call("fail")).hasMessage("no");
                        next.node().setFormatLevel(level);
                        next.node().restore(first.node().writeSnapshot());
                        for (CompiledApp.Running member : List.of(first, next)) {
                            assertThat(member.call("isOpen")).isEqualTo(level == 4);
                            assertThat(member.node()
                                            .warnings()
                                            .getOrDefault("inexactValues", "")
                                            .contains("a constant of shop.App$Status"))
                                    .isEqualTo(level == 3);
                        }
                    }));
        }
    }

    @Test
    void enumContainersOfAnEntityKeepSorting() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                enum Day { MON, TUE }
                static class Week { Set<Day> days = EnumSet.of(Day.TUE); }
                static class Shifts { Map<Day, Integer> hours = new EnumMap<>(Map.of(Day.TUE, 2)); }
                public static class Rota {
                    @ReplicatedState int count;
                    @ReplicatedCommand("add") public String add(Week week, Shifts shifts) { week.days.add(Day.MON); shifts.hours.put(Day.MON, 1); return week.days + " " + shifts.hours; }
                }
                """);
        app.run("Rota", member -> {
            Object week = BeanUtils.instantiateClass(app.type("Week"));
            Object shifts = BeanUtils.instantiateClass(app.type("Shifts"));
            assertThat(member.call("add", week, shifts)).isEqualTo("[MON, TUE] {MON=1, TUE=2}");
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");
        });
    }

    @Test
    void mutableObjectInTwoArgumentsIsNamed() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class Account { long cents; Account self = this; List<String> notes = List.of(); }
                public static class Bank {
                    @ReplicatedState int count;
                    @ReplicatedCommand("pay") public void pay(Account from, List<Account> to) {}
                }
                """);
        app.run("Bank", member -> {
            Object account = BeanUtils.instantiateClass(app.type("Account"));
            member.call("pay", account, List.of(BeanUtils.instantiateClass(app.type("Account"))));
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");
            member.call("pay", account, List.of(account));
            assertThat(member.node().warnings().get("inexactValues")).contains("a mutable Account is referenced twice");
        });
    }

    @Test
    void lostSortingOfAnArgumentIsNamedUnlessItIsOnlyRead() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                record Week(String name, Set<java.time.DayOfWeek> days) {
                    static Week of(Set<java.time.DayOfWeek> days) { return new Week("a", days); }
                }
                public static class Rota {
                    @ReplicatedState final List<Week> weeks = new ArrayList<>();
                    @ReplicatedCommand("read") public Set<java.time.DayOfWeek> read(Set<java.time.DayOfWeek> days, Week week) {
                        for (var day : week.days()) weeks.add(new Week(week.name(), new TreeSet<>(days)));
                        week.days().stream().filter(days::contains).forEach(day -> days.size());
                        return EnumSet.copyOf(days);
                    }
                    @ReplicatedCommand("add") public void add(Set<java.time.DayOfWeek> days) { days.add(java.time.DayOfWeek.MONDAY); }
                    @ReplicatedCommand("wrap") public void wrap(Set<java.time.DayOfWeek> days) { days.add(java.time.DayOfWeek.MONDAY); }
                    @ReplicatedCommand("keep") public void keep(Week week) { weeks.add(week); }
                    @ReplicatedCommand("fill") public void fill(Week week) { List.of(java.time.DayOfWeek.MONDAY).forEach(week.days()::add); }
                }
                """);
        app.run("Rota", member -> {
            Object week = app.call("Week", "of", EnumSet.of(DayOfWeek.FRIDAY));
            member.call("wrap", Collections.synchronizedSet(new HashSet<>(Set.of(DayOfWeek.FRIDAY))));
            Object result = member.call("read", EnumSet.of(DayOfWeek.FRIDAY), week);
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");

            member.call("add", EnumSet.of(DayOfWeek.FRIDAY));
            member.call("wrap", Collections.synchronizedSet(EnumSet.of(DayOfWeek.FRIDAY)));
            member.call("keep", week);
            member.call("fill", week);
            assertThat(member.node().warnings().get("inexactValues"))
                    .contains("'add'", "'wrap'", "'keep'", "'fill'", "Week.days would no longer sort");
            assertThat(result).isInstanceOf(EnumSet.class);
        });
    }

    @Test
    void partOfARenamedConstantIsFoundOrNamed() throws IOException {
        String source = """
                static final class Money { final int cents; Money(int cents) { this.cents = cents; } }
                static final class Plan {
                    static final Plan BASIC = new Plan();
                    final Money price = new Money(1), fee = new Money(2), tax = new Money(2);
                }
                public static class Contracts {
                    @ReplicatedState Money price, fee;
                    @ReplicatedCommand("price") public void price() { price = Plan.BASIC.price; }
                    @ReplicatedCommand("fee") public void fee() { fee = Plan.BASIC.fee; }
                    @ReplicatedState Plan plan;
                    @ReplicatedQuery public String shared() { return (price == Plan.BASIC.price) + " " + (fee == Plan.BASIC.fee); }
                }
                """;
        String renamed = source.replace("BASIC", "SMALL");
        new CompiledApp(directory, source).run("Contracts", first -> {
            new CompiledApp(directory, renamed).run("Contracts", next -> {
                first.call("price");
                next.node().restore(first.node().writeSnapshot());
                assertThat(next.call("shared")).isEqualTo("true false");
                assertThat(next.node().warnings()).doesNotContainKey("inexactValues");

                first.call("fee");
                next.node().restore(first.node().writeSnapshot());
                assertThat(next.node().warnings().get("inexactValues")).contains("App$Money", "@Formerly");
            });
            new CompiledApp(directory, renamed.replace("static final Plan", "@Formerly(\"BASIC\") static final Plan"))
                    .run("Contracts", next -> {
                        next.node().restore(first.node().writeSnapshot());
                        assertThat(next.call("shared")).isEqualTo("true true");
                    });
        });
    }

    @Test
    void arrayOrMutableConvertedValueThatIsPassedTwiceIsNamed() throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                static class Dates implements ValueConverter<Stamp, Long> {
                    public Long toStored(Stamp stamp) { return stamp.time; }
                    public Stamp fromStored(Long time) { Stamp made = new Stamp(); made.move(time); return made; }
                }
                static class Stamp { private long time; void move(long by) { time += by; } }
                static class Ids implements ValueConverter<Id, byte[]> {
                    public byte[] toStored(Id id) { return id.bytes; }
                    public Id fromStored(byte[] bytes) { return new Id(); }
                }
                static class Id { private final byte[] bytes = {1}; }
                static class Linked { Linked self = this; Stamp from = new Stamp(), to = from; int[] one = {1}, other = one; }
                public static class Calls {
                    @ReplicatedState int count;
                    @ReplicatedCommand("arrays") public void arrays(int[] one, List<int[]> more) {}
                    @ReplicatedCommand("stamps") public void stamps(Stamp one, List<Stamp> more) {}
                    @ReplicatedCommand("ids") public void ids(Id one, List<Id> more) {}
                    @ReplicatedCommand("graph") public String graph(Linked linked) { return (linked.from == linked.to) + " " + (linked.one == linked.other); }
                }
                """, "Dates", "Ids");
        app.run("Calls", member -> {
            Object id = BeanUtils.instantiateClass(app.type("Id"));
            int[] empty = {};
            member.call("ids", id, List.of(id, id));
            member.call("arrays", empty, List.of(empty, empty));
            assertThat(member.call("graph", BeanUtils.instantiateClass(app.type("Linked"))))
                    .isEqualTo("true true");
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");

            Object stamp = BeanUtils.instantiateClass(app.type("Stamp"));
            int[] numbers = {1};
            member.call("arrays", numbers, List.of(numbers, numbers));
            member.call("stamps", stamp, List.of(stamp, stamp));
            assertThat(member.node().warnings().get("inexactValues"))
                    .contains(
                            "was accepted, although a mutable int[]",
                            "were accepted, although a mutable int[]",
                            "was accepted, although a mutable Stamp",
                            "were accepted, although a mutable Stamp");
        });
    }

    @Test
    void mapWithEnumKeysKeepsItsOwnOrder() throws IOException {
        new CompiledApp(directory, """
                public static class Rota {
                    @ReplicatedState int count;
                    @ReplicatedCommand("add") public Map<java.time.DayOfWeek, Integer> add(Map<java.time.DayOfWeek, Integer> hours) {
                        hours.put(java.time.DayOfWeek.MONDAY, 1);
                        return hours;
                    }
                }
                """).run("Rota", member -> {
            Map<DayOfWeek, Integer> hours = new LinkedHashMap<>(Map.of(DayOfWeek.SUNDAY, 7));
            hours.put(DayOfWeek.FRIDAY, 5);
            assertThat(member.call("add", new EnumMap<>(hours))).hasToString("{MONDAY=1, FRIDAY=5, SUNDAY=7}");
            assertThat(member.call("add", hours)).hasToString("{SUNDAY=7, FRIDAY=5, MONDAY=1}");
            assertThat(member.node().warnings()).doesNotContainKey("inexactValues");

            hours.remove(DayOfWeek.SUNDAY);
            member.call("add", hours);
            assertThat(member.node().warnings().get("inexactValues")).contains("sorted by its enum keys");
        });
    }

    @Test
    void storedValueOrExceptionThatItsEnumKeysReorderIsNamed() throws IOException {
        new CompiledApp(directory, """
                enum Day { MON, TUE }
                static class Full extends RuntimeException { Map<Day, Integer> free; }
                static final class Hours { final Map<Day, Integer> byDay; Hours(Map<Day, Integer> byDay) { this.byDay = byDay; } }
                public static class Rota {
                    @ReplicatedState final StoredMap<Long, Hours> rows = StoredMap.create();
                    @ReplicatedCommand("add") public void add() {
                        Map<Day, Integer> byDay = new LinkedHashMap<>(Map.of(Day.TUE, 2));
                        byDay.put(Day.MON, 1);
                        rows.put(1L, new Hours(byDay));
                        Full full = new Full();
                        full.free = byDay;
                        throw full;
                    }
                }
                """).run("Rota", member -> {
            assertThatThrownBy(() -> member.call("add")).hasToString("shop.App$Full");
            assertThat(member.node().warnings().get("inexactValues"))
                    .contains("Hours.byDay would be sorted by its enum keys", "App$Full.free");
        });
    }

    @Test
    void copiesOfAConstantAreNamedAfterAnUpgradeUntilTheyAreReplaced() throws IOException {
        CompiledApp app = new CompiledApp(directory, STATUS + """
                public static class Desk extends Tickets {
                    @ReplicatedCommand(value = "fail", atomic = true) public void fail() { status = null; throw new IllegalStateException("no"); }
                }
                """);
        app.run("Desk", first -> {
            first.node().setFormatLevel(3);
            first.call("open");
            assertThatThrownBy(() -> first.call("fail")).hasMessage("no");
            first.node().setFormatLevel(4);
            app.run("Desk", next -> {
                EntityShapesTests.restoreAtItsFormatLevel(next, first.node().writeSnapshot());
                assertThat(next.call("state")).isEqualTo("false false");
                assertThat(next.node().warnings().get("inexactValues"))
                        .contains("The state may hold a copy", "App$Row may hold a copy");
            });
            first.call("open");
            app.run("Desk", next -> {
                EntityShapesTests.restoreAtItsFormatLevel(next, first.node().writeSnapshot());
                assertThat(next.call("state")).isEqualTo("true true");
                assertThat(next.node().warnings()).doesNotContainKey("inexactValues");
            });
        });
    }
}
