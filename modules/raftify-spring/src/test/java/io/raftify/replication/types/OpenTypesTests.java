package io.raftify.replication.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftify.replication.CompiledApp;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.TestParts;
import io.raftify.replication.TypePositions;
import io.raftify.replication.TypePositions.Position;
import io.raftify.replication.TypePositions.Refused;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.json.JsonResults;
import io.raftify.replication.outcome.ExceptionFields;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.json.JsonMapper;

/** Interfaces and abstract classes that are not sealed, subclasses of concrete classes, and what the start says about other types. */
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
@NullMarked
class OpenTypesTests {

    interface Rule {}

    record Flat(long cents) implements Rule {}

    enum Free implements Rule {
        ALWAYS
    }

    interface Seasonal extends Rule {}

    record Winter(int percent) implements Seasonal {}

    sealed interface Offer {}

    non-sealed interface Coupon extends Offer {}

    record Code(String text) implements Coupon {}

    record Tariff(Rule rule) {}

    interface Discount {}

    record Percent(int rate) implements Discount {}

    record Voucher(String code) implements Discount {}

    static final class RuleException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @SuppressWarnings("serial")
        final Rule rule = new Flat(1);
    }

    private static final String ZOO = """
            abstract static class Animal { String name = "Rex"; Animal friend; abstract String sound(); }
            static class Dog extends Animal { String sound() { return "woof"; } }
            static class Puppy extends Dog { int weeks = 8; String sound() { return "yip " + weeks; } }
            public static class Zoo {
                @ReplicatedState final List<Animal> animals = new ArrayList<>();
                @ReplicatedCommand("add") public Animal add(Animal animal) { animals.add(animal); return animal; }
                @ReplicatedCommand("sounds") public String sounds() {
                    return animals.stream().map(each -> each.sound() + " " + (each.friend == each)).toList().toString();
                }
            }
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"STORED_KEY", "STORED_KEY_COMPONENT", "ARGUMENT_KEY"})
    void everySubtypeComesBack(Position position) throws Refused {
        TypePositions.Version rules = position.declare(ResolvableType.forClass(Rule.class));
        for (Rule rule : List.of(new Flat(7), Free.ALWAYS, new Winter(10))) {
            assertThat(rules.read(rules.write(rule))).isEqualTo(rule);
        }
        TypePositions.Version offers = position.declare(ResolvableType.forClass(Offer.class));
        assertThat(offers.read(offers.write(new Code("X")))).isEqualTo(new Code("X"));
    }

    @Test
    void exampleOfTheManualIsAnArgument() throws Refused {
        TypePositions.Version discounts = Position.ARGUMENT.declare(ResolvableType.forClass(Discount.class));
        for (Discount discount : List.of(new Percent(10), new Voucher("X"))) {
            assertThat(discounts.read(discounts.write(discount))).isEqualTo(discount);
        }
    }

    @Test
    void subclassesAtEveryLevelSurviveARestartAndTheSealingOfTheirType() throws IOException {
        String keeper = """
                static class Keeper {
                    static String fill(Zoo zoo) {
                        Animal puppy = new Puppy();
                        puppy.friend = puppy;
                        zoo.add(new Dog());
                        return zoo.add(puppy).sound();
                    }
                }
                """;
        CompiledApp open = new CompiledApp(directory, ZOO + keeper);
        AtomicReference<byte[]> snapshot = new AtomicReference<>();
        open.run("Zoo", member -> {
            assertThat(open.call("Keeper", "fill", member.bean())).isEqualTo("yip 8");
            snapshot.set(member.node().writeSnapshot());
        });

        String sealed = ZOO.replace("abstract static class", "abstract static sealed class")
                .replace("static class Dog", "static sealed class Dog")
                .replace("static class Puppy", "static final class Puppy");
        for (CompiledApp next : List.of(open, new CompiledApp(directory, sealed))) {
            next.run("Zoo", member -> {
                member.node().restore(snapshot.get());
                assertThat(member.call("sounds")).isEqualTo("[woof false, yip 8 true]");
            });
        }
        new CompiledApp(directory, ZOO.replace("Puppy", "Pup"))
                .run(
                        "Zoo",
                        member -> assertThatIOException()
                                .isThrownBy(() -> member.node().restore(snapshot.get()))
                                .withMessageContaining("@Formerly(\"Puppy\")"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                            | no class in the application's packages implements it
            static Rule rule() { return () -> 1; }                        | shop.App implements with a lambda
            static Rule rule() { return new Rule() { public int fee() { return 1; } }; } | anonymous subclass shop.App$1
            record Timed(Thread clock, int fee) implements Rule {}        | its subtype Timed: its field Timed.clock
            """)
    void hierarchyThatCannotBeStoredFailsTheStart(String subtypes, String problem) throws IOException {
        new CompiledApp(directory, subtypes + """
                        interface Rule { int fee(); }
                        public static class Rules {
                            @ReplicatedState Rule rule;
                            @ReplicatedCommand("clear") public void clear() { rule = null; }
                        }
                        """)
                .context("Rules")
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("'rule'", problem));
    }

    @Test
    void codeOfASubclassIsCheckedAndIsPartOfTheBuild(CapturedOutput output) throws IOException {
        assertThat(buildOf(ZOO)).isEqualTo(buildOf(ZOO));
        assertThat(output).doesNotContain("nanoTime");

        assertThat(buildOf(ZOO.replace("\"yip \" + weeks", "\"yip \" + System.nanoTime()")))
                .isNotEqualTo(buildOf(ZOO));
        assertThat(output).contains("nanoTime");
    }

    private long buildOf(String source) throws IOException {
        AtomicLong build = new AtomicLong();
        new CompiledApp(directory, source)
                .run(
                        "Zoo",
                        member -> build.set(TestParts.buildCode(member.context().getBean(ReplicatedBeans.class))
                                .identity(1, "")));
        return build.get();
    }

    @Test
    void formatsThatAlreadyHeldAnOpenTypeAreUnchanged() throws NoSuchMethodException {
        assertThat(WrittenForms.ofEntry(List.of(Tariff.class), "other")).isEqualTo(WrittenForms.hash("({rule: {}})"));
        assertThat(WrittenForms.ofEntry(List.of(Offer.class), "other"))
                .isEqualTo(WrittenForms.hash("(one of {Coupon: {}})"));
        assertThat(ExceptionFields.write(new RuleException(), 4)).isEmpty();
        assertThat(new JsonResults(new JsonMapper())
                        .write(Tariff.class.getDeclaredMethod("rule"), Tariff.class, new Flat(7)))
                .isEqualTo("{\"cents\":7}");
    }

    @Test
    void concreteClassBecomesASubtypeWithFormerly() throws IOException {
        String shop = """
                public static class Shop {
                    @ReplicatedState final List<%s> staff = new ArrayList<>();
                    @ReplicatedCommand("hire") public String hire() { staff.add(new %s()); return staff.toString(); }
                }
                """;
        String employee =
                "static class Employee %s { int id = 1; public String toString() { return getClass().getSimpleName(); } }";
        AtomicReference<byte[]> snapshot = new AtomicReference<>();
        new CompiledApp(directory, employee.formatted("") + shop.formatted("Employee", "Employee"))
                .run("Shop", member -> {
                    member.call("hire");
                    snapshot.set(member.node().writeSnapshot());
                });

        String hierarchy = "@Formerly(\"Employee\") interface Staff {} static class Manager extends Employee {}";
        new CompiledApp(
                        directory,
                        hierarchy + employee.formatted("implements Staff") + shop.formatted("Staff", "Manager"))
                .run("Shop", member -> {
                    member.node().restore(snapshot.get());
                    member.call("hire");
                    member.node().restore(member.node().writeSnapshot());
                    assertThat(member.call("hire")).isEqualTo("[Employee, Manager, Manager]");
                });
    }

    @Test
    void startNamesTheSubclassesOfAConcreteClassOnly(CapturedOutput output) throws IOException {
        new CompiledApp(directory, ZOO).run("Zoo", member -> assertThat(output).doesNotContain("extends"));

        new CompiledApp(directory, ZOO.replace("Animal add(Animal", "Animal add(Dog"))
                .run("Zoo", member -> assertThat(output).containsOnlyOnce("shop.App$Puppy extends Dog"));
    }

    @ParameterizedTest
    @CsvSource({
        "<T>, Property<?>",
        "<T>, Property",
        "<T extends Comparable<T>>, Property<?>",
        "<T>, Property<? super String>"
    })
    void converterAppliesWhateverTheTypeArguments(String parameter, String declared) throws IOException {
        CompiledApp app = new CompiledApp(directory, """
                interface Property%s { String name(); }
                record Named(String name) implements Property<String> {}
                public static class Names implements ValueConverter<Property<?>, String> {
                    public String toStored(Property<?> value) { return value.name(); }
                    public Property<?> fromStored(String stored) { return new Named(stored); }
                }
                record Setting(TYPE property) {}
                public static class Settings {
                    @ReplicatedState TYPE last;
                    @ReplicatedState final Map<TYPE, List<TYPE>> links = new HashMap<>();
                    @ReplicatedState final StoredMap<Long, Setting> rows = StoredMap.create();
                    @ReplicatedCommand("set") public TYPE set(TYPE one, Map<TYPE, Long> more) {
                        links.put(one, new ArrayList<>(more.keySet()));
                        rows.put(1L, new Setting(one));
                        return last = one;
                    }
                    @ReplicatedQuery public String show() { return last.name() + links.get(last).get(0).name() + rows.get(1L).property().name(); }
                    static String fill(Settings settings) { return settings.set(new Named("a"), Map.of(new Named("b"), 1L)).name(); }
                }
                """.formatted(parameter).replace("TYPE", declared), "Names");
        AtomicReference<byte[]> snapshot = new AtomicReference<>();
        app.run("Settings", member -> {
            assertThat(app.call("Settings", "fill", member.bean())).isEqualTo("a");
            snapshot.set(member.node().writeSnapshot());
        });
        app.run("Settings", member -> {
            member.node().restore(snapshot.get());
            assertThat(member.call("show")).isEqualTo("aba");
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @ReplicatedState Order order; @ReplicatedCommand("clear") public void clear() {}
            @ReplicatedState final StoredMap<Long, Order> orders = StoredMap.create(); @ReplicatedCommand("clear") public void clear() {}
            @ReplicatedState int count; @ReplicatedCommand("add") public void add(Order order) {}
            """)
    void startNamesEveryUnsupportedFieldOfAClass(String members) throws IOException {
        new CompiledApp(directory, """
                        record Order(Date created, Date paid, Object note, Object extra, List<?> lines) {}
                        public static class Orders { %s }
                        """.formatted(members))
                .context("Orders")
                .run(context -> assertThat(context)
                        .getFailure()
                        .message()
                        .contains("Order.created", "Order.paid", "Order.note", "Order.extra", "Order.lines")
                        .containsOnlyOnce("class DateConverter"));
    }

    @Test
    void startNamesEveryFieldThatAStoredMapRefuses() throws IOException {
        new CompiledApp(directory, """
                        record Key(Locale locale, Currency currency) {}
                        static final class Value { int first; int second; }
                        public static class Maps {
                            @ReplicatedState final StoredMap<Key, Long> byKey = StoredMap.create();
                            @ReplicatedState final StoredMap<Long, Value> values = StoredMap.create();
                            @ReplicatedCommand("clear") public void clear() {}
                        }
                        """)
                .context("Maps")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "'locale' of Key", "'currency' of Key", "'first' of Value", "[second]"));
    }
}
