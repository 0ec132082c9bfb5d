package io.raftify.replication.encoding.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Formerly;
import io.raftify.replication.TypePositions.Position;
import io.raftify.replication.TypePositions.Refused;
import io.raftify.replication.TypePositions.Version;
import io.raftify.replication.encoding.schema.StateSchema;
import io.raftify.replication.encoding.schema.WrittenForms;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.ResolvableType;

/** Each kind of sealed hierarchy, in each position where a value is serialized. */
@NullMarked
class SealedValuesTests {

    private static final CborFormat FORMAT = new CborFormat();

    sealed interface Payment {}

    sealed interface Electronic extends Payment {}

    sealed interface Refundable extends Payment {}

    record Card(String number) implements Electronic, Refundable {}

    record Transfer(String number) implements Electronic {}

    record Free() implements Payment {}

    enum Cash implements Refundable {
        COINS,
        NOTES {}
    }

    sealed interface Result<T> {}

    record Ok<V>(V value) implements Result<V> {}

    @SuppressWarnings("UnusedTypeParameter")
    record Failed<T, U>(String reason) implements Result<T> {}

    sealed interface Batch<T> {}

    record One<T>(T value) implements Batch<T> {}

    record Many<T>(List<T> values) implements Batch<List<T>> {}

    record Page<T>(Batch<List<T>> items) {}

    sealed interface Expression {}

    record Literal(long value) implements Expression {}

    record Sum(Expression left, Expression right) implements Expression {}

    abstract static sealed class Animal {
        int legs;
    }

    static sealed class Dog extends Animal {
        @Nullable Animal friend;
    }

    static final class Puppy extends Dog {
        int weeks;
    }

    static non-sealed class Cat extends Animal {}

    static final class Kitten extends Cat {}

    record Everywhere(
            List<Payment> list,
            Set<Payment> set,
            Map<String, Payment> map,
            Optional<Payment> optional,
            @Nullable Payment none) {}

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "COMPONENT", "CLASS_FIELD", "ELEMENT", "KEY", "STORED_VALUE", "ARGUMENT", "RESULT"})
    void immutableSubtypesComeBack(Position position) throws Refused {
        List<Payment> payments = List.of(new Card("1"), new Transfer("1"), new Free(), Cash.COINS, Cash.NOTES);
        for (Payment payment : payments) {
            assertComesBack(position, type(Payment.class), payment);
            assertComesBack(position, type(Result.class, Payment.class), new Ok<>(payment));
        }
        assertComesBack(position, type(Result.class, Long.class), new Ok<>(7L));
        assertComesBack(position, type(Result.class, Long.class), new Failed<>("no"));
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "COMPONENT", "CLASS_FIELD", "ELEMENT", "ARGUMENT", "RESULT"})
    void mutableRecursiveAndNestedSubtypesComeBack(Position position) throws Refused {
        Puppy puppy = new Puppy();
        puppy.legs = 4;
        puppy.weeks = 9;
        puppy.friend = new Cat();
        Dog dog = new Dog();
        dog.friend = puppy;
        assertComesBack(position, type(Animal.class), dog);
        assertComesBack(position, type(Animal[].class), new Animal[] {puppy, new Cat()});
        assertComesBack(position, type(Payment[].class), new Payment[] {Cash.NOTES, new Free()});
        assertComesBack(
                position, type(Expression.class), new Sum(new Literal(1), new Sum(new Literal(2), new Literal(3))));
        assertComesBack(position, type(Batch.class, Long.class), new One<>(7L));
        assertComesBack(position, type(Page.class, Long.class), new Page<>(new Many<>(List.of(7L))));
        assertComesBack(position, type(Page.class, Long.class), new Page<>(new One<>(List.of(7L))));
        assertComesBack(
                position,
                type(Everywhere.class),
                new Everywhere(
                        List.of(new Card("1"), Cash.NOTES),
                        Set.of(new Free()),
                        Map.of("a", new Transfer("2")),
                        Optional.of(new Card("3")),
                        null));
    }

    @Test
    @SuppressWarnings("ReferenceEquality")
    void heapStateIsAGraphOfAnyDepth() throws Refused {
        Expression chain = new Literal(0);
        for (int i = 0; i < 20_000; i++) {
            chain = new Sum(chain, chain);
        }
        Version version = Position.FIELD.declare(type(Expression.class));

        int depth = 0;
        for (Object read = version.read(version.write(chain)); read instanceof Sum sum; read = sum.left()) {
            assertThat(sum.left() instanceof Literal || sum.left() == sum.right())
                    .isTrue();
            depth++;
        }
        assertThat(depth).isEqualTo(20_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "ELEMENT", "ARGUMENT", "RESULT"})
    void subclassThatIsNotPermittedIsRejectedByName(Position position) {
        assertThatThrownBy(() -> position.declare(type(Animal.class)).write(new Kitten()))
                .hasMessageContainingAll("Kitten", "not one of the permitted subtypes", "Animal");
        assertThatThrownBy(() -> position.declare(type(Dog.class)).write(new Puppy()))
                .hasMessageContainingAll("Puppy", "make the sealed class abstract");
    }

    sealed interface Namesakes {
        record Card() implements Namesakes {}

        interface Other {
            record Card() implements Namesakes {}
        }
    }

    sealed interface ToldApart {
        record Card() implements ToldApart {}

        interface Other {
            @Formerly("OtherCard")
            record Card() implements ToldApart {}
        }
    }

    sealed interface Untyped {
        record Anything(Object value) implements Untyped {}
    }

    @Formerly("Missing")
    sealed interface Misnamed {
        record Present() implements Misnamed {}
    }

    sealed interface Growing<T> {
        record Deeper<T>(T value, Growing<List<T>> next) implements Growing<T> {}
    }

    @Test
    void hierarchyThatCannotBeStoredIsRejectedByName() throws Refused {
        assertThat(FORMAT.problemWith(type(Namesakes.class)).orElseThrow())
                .contains("Namesakes$Card", "Namesakes$Other$Card", "@Formerly");
        assertThat(FORMAT.problemWith(type(Untyped.class)).orElseThrow()).contains("subtype Anything", "Object");
        assertThat(FORMAT.problemWith(type(Misnamed.class)).orElseThrow()).contains("Misnamed", "\"Missing\"");
        assertThat(FORMAT.problemWith(type(Growing.class, String.class)).orElseThrow())
                .contains("subtype Deeper");
        assertThatThrownBy(() -> Position.STORED_VALUE.declare(type(Animal.class)))
                .hasMessageContainingAll("subtype Cat", "mutable");
        assertThatThrownBy(() -> Position.STORED_KEY.declare(type(Payment.class)))
                .hasMessageContaining("Payment");
        assertComesBack(Position.ARGUMENT, type(ToldApart.class), new ToldApart.Other.Card());
    }

    @Test
    void dataCannotNameAClass() {
        List<Object> forged = new ArrayList<>();
        forged.add(List.of(Card.class.getName(), Map.of("number", "1")));
        forged.add(List.of("Literal", Map.of("value", 1)));
        forged.add(List.of("Electronic", Map.of()));
        forged.add(List.of("", Map.of()));
        forged.add(List.of("Card"));
        forged.add(List.of("Card", Map.of(), Map.of()));
        forged.add(List.of("Card", List.of("1")));
        forged.add(List.of("Cash", "COINS"));
        forged.add(List.of("Cash", List.of(0)));
        forged.add(Map.of("@type", "Card"));
        for (Object each : forged) {
            byte[] bytes = FORMAT.mapper().writeValueAsBytes(each);
            assertThatThrownBy(() -> FORMAT.reader(type(Payment.class)).readValue(bytes), "%s", each)
                    .hasMessageMatching("(?s).*(Payment|Card).*");
        }
    }

    @Test
    void storedFormIsFixed() {
        assertThat(hex(Payment.class, new Card("1"))).isEqualTo("826443617264bf666e756d6265726131ff");
        assertThat(hex(Payment.class, Cash.NOTES)).isEqualTo("8264436173688165" + "4e4f544553");
    }

    static sealed class Base {
        int id;
    }

    static final class Derived extends Base {
        @Nullable Object unserializable;
    }

    @SuppressWarnings("UnusedTypeParameter")
    record Id<T>(long value) {}

    @Test
    void typesThatPreviewThreeAcceptsKeepTheirForms() {
        String prefix = SealedValuesTests.class.getName() + "$";

        assertThat(FORMAT.problemWith(type(Base.class))).isEmpty();
        assertThat(hex(Base.class, new Base())).isEqualTo("bf62696400ff");
        assertThat(WrittenForms.words(Base.class)).isEqualTo("{id: int}");
        assertThat(StateSchema.of(type(Base.class))).isEqualTo(prefix + "Base{id: int}");
        assertThat(StateSchema.layout(type(Base.class))).isEqualTo("(class id(int))");
        assertThat(hex(Cash.class, Cash.NOTES)).isEqualTo("654e4f544553");
        assertThat(WrittenForms.words(Cash.class)).isEqualTo("one of [COINS, NOTES]");
        assertThat(WrittenForms.words(Card.class)).isEqualTo("{number: java.lang.String}");
        assertThat(StateSchema.of(type(Id.class, Payment.class)))
                .isEqualTo(prefix + "Id<" + prefix + "Payment{}>{value: long}");
        assertThat(WrittenForms.ofArguments(List.of(Payment.class), "custom")).isEqualTo("({})");
    }

    private static String hex(Class<?> declared, Object value) {
        return HexFormat.of().formatHex(FORMAT.writer(type(declared)).writeValueAsBytes(value));
    }

    private static void assertComesBack(Position position, ResolvableType type, Object value) throws Refused {
        Version version = position.declare(type);
        assertThat(version.read(version.write(value)))
                .hasSameClassAs(value)
                .usingRecursiveComparison()
                .withEqualsForType((one, other) -> one.equals(other), Payment.class)
                .isEqualTo(value);
    }

    private static ResolvableType type(Class<?> raw, Class<?>... arguments) {
        return arguments.length == 0
                ? ResolvableType.forClass(raw)
                : ResolvableType.forClassWithGenerics(raw, arguments);
    }
}
