package io.raftify.replication.encoding.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Formerly;
import io.raftify.replication.TypePositions;
import io.raftify.replication.TypePositions.Position;
import io.raftify.replication.TypePositions.Refused;
import io.raftify.replication.encoding.schema.StateSchema;
import io.raftify.replication.encoding.schema.WrittenForms;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.ResolvableType;

/** One version of an application stores a value, and another one has changed the hierarchy. Each nested type is one version. */
@NullMarked
class SealedEvolutionTests {

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"FIELD", "COMPONENT", "CLASS_FIELD", "ELEMENT", "STORED_VALUE", "ARGUMENT", "RESULT"})
    @interface Everywhere {}

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"FIELD", "COMPONENT", "CLASS_FIELD", "ELEMENT", "ARGUMENT", "RESULT"})
    @interface WhereMutable {}

    sealed interface First {
        record Card(int limit) implements First {}

        record Cash(int limit) implements First {}
    }

    sealed interface Added {
        record Bonus(int limit) implements Added {}

        record Card(int limit) implements Added {}

        record Cash(int limit) implements Added {}
    }

    sealed interface Mutable {
        record Basket(List<String> items) implements Mutable {}

        record Card(int limit) implements Mutable {}

        record Cash(int limit) implements Mutable {}
    }

    sealed interface MoreMutable {
        record Album(List<String> items) implements MoreMutable {}

        record Basket(List<String> items) implements MoreMutable {}
    }

    sealed interface Renamed {
        @Formerly("Card")
        record Plastic(int limit) implements Renamed {}

        record Cash(int limit) implements Renamed {}
    }

    sealed interface Widened {
        record Card(long limit) implements Widened {}
    }

    sealed interface Retyped {
        record Card(boolean limit) implements Retyped {}
    }

    sealed interface Shrunk {
        record Card(@Nullable String holder) implements Shrunk {}
    }

    record Card(int limit) {}

    record Basket(List<String> items) {}

    @Formerly("Card")
    sealed interface FromCard {
        record Card(int limit) implements FromCard {}

        record Cash(int limit) implements FromCard {}
    }

    @Formerly("Basket")
    sealed interface FromBasket {
        record Album(List<String> items) implements FromBasket {}

        record Basket(List<String> items) implements FromBasket {}
    }

    enum Status {
        OPEN
    }

    @Formerly("Status")
    sealed interface FromEnum {
        enum Status implements FromEnum {
            OPEN
        }

        record Failed(String reason) implements FromEnum {}
    }

    @Everywhere
    void addedSubtypeLeavesTheOthersReadableInBothDirections(Position position) throws Refused {
        assertBothWays(position, First.class, new First.Cash(7), Added.class, new Added.Cash(7));
        assertRejected(position, Added.class, new Added.Bonus(7), First.class, "'Bonus'", "First");
    }

    @WhereMutable
    void addedSubtypeMayBeMutable(Position position) throws Refused {
        assertBothWays(position, First.class, new First.Cash(7), Mutable.class, new Mutable.Cash(7));
        assertBothWays(
                position,
                Mutable.class,
                new Mutable.Basket(List.of("a")),
                MoreMutable.class,
                new MoreMutable.Basket(List.of("a")));
        assertRejected(position, Mutable.class, new Mutable.Basket(List.of("a")), First.class, "'Basket'");
        assertRejected(position, MoreMutable.class, new MoreMutable.Album(List.of("a")), Mutable.class, "'Album'");
    }

    @WhereMutable
    void optionalFollowsItsContent(Position position) throws Refused {
        ResolvableType first = ResolvableType.forClassWithGenerics(Optional.class, First.class);
        ResolvableType mutable = ResolvableType.forClassWithGenerics(Optional.class, Mutable.class);

        assertThat(convert(position, first, Optional.of(new First.Cash(7)), mutable))
                .isEqualTo(Optional.of(new Mutable.Cash(7)));
        assertThat(convert(position, mutable, Optional.of(new Mutable.Cash(7)), first))
                .isEqualTo(Optional.of(new First.Cash(7)));
    }

    @Everywhere
    void renamedSubtypeNeedsFormerly(Position position) throws Refused {
        assertBothWays(position, First.class, new First.Card(7), Renamed.class, new Renamed.Plastic(7));
        assertRejected(position, First.class, new First.Cash(7), Widened.class, "@Formerly(\"Cash\")");
    }

    @Everywhere
    void componentsOfASubtypeChangeAsThoseOfAnyRecord(Position position) throws Refused {
        assertBothWays(position, First.class, new First.Card(7), Widened.class, new Widened.Card(7));
        assertRejected(position, First.class, new First.Card(7), Retyped.class, TypePositions.NAME);
        assertRejected(position, First.class, new First.Card(7), Shrunk.class, TypePositions.NAME);
    }

    @Everywhere
    void recordOrEnumBecomesASubtypeWithFormerly(Position position) throws Refused {
        assertRejected(position, Card.class, new Card(7), First.class, "without a subtype", "@Formerly");
        assertBothWays(position, Card.class, new Card(7), FromCard.class, new FromCard.Card(7));
        assertBothWays(position, Status.class, Status.OPEN, FromEnum.class, FromEnum.Status.OPEN);
        assertRejected(position, FromCard.class, new FromCard.Cash(7), Card.class, "Card");
    }

    @WhereMutable
    void mutableRecordBecomesASubtypeWithFormerly(Position position) throws Refused {
        List<String> items = List.of("a");

        assertRejected(position, Basket.class, new Basket(items), Mutable.class, "without a subtype", "@Formerly");
        assertBothWays(position, Basket.class, new Basket(items), FromBasket.class, new FromBasket.Basket(items));
        assertRejected(position, FromBasket.class, new FromBasket.Album(items), Basket.class, "Basket");
    }

    @Test
    void formsDifferExactlyIfTheDataMay() {
        assertThat(WrittenForms.words(First.class))
                .isEqualTo("one of {Card: {limit: int}, Cash: {limit: int}}")
                .isEqualTo(WrittenForms.words(Renamed.class))
                .isNotEqualTo(WrittenForms.words(Added.class))
                .isNotEqualTo(WrittenForms.words(FromCard.class));
        assertThat(StateSchema.layout(ResolvableType.forClass(First.class)))
                .isEqualTo(StateSchema.layout(ResolvableType.forClass(Renamed.class)))
                .isNotEqualTo(StateSchema.layout(ResolvableType.forClass(Mutable.class)));
        assertThat(StateSchema.of(ResolvableType.forClass(First.class))).contains("\"Cash\"", "Cash{limit: int}");
    }

    private static void assertBothWays(Position position, Class<?> one, Object asOne, Class<?> other, Object asOther)
            throws Refused {
        ResolvableType before = ResolvableType.forClass(one);
        ResolvableType after = ResolvableType.forClass(other);
        assertThat(convert(position, before, asOne, after)).isEqualTo(asOther);
        assertThat(convert(position, after, asOther, before)).isEqualTo(asOne);
    }

    private static void assertRejected(Position position, Class<?> from, Object value, Class<?> to, String... words)
            throws Refused {
        TypePositions.Data stored =
                position.declare(ResolvableType.forClass(from)).write(value);
        TypePositions.Version reader = position.declare(ResolvableType.forClass(to));
        assertThatThrownBy(() -> reader.read(stored))
                .isInstanceOf(Refused.class)
                .hasMessageContaining(TypePositions.NAME)
                .hasMessageContainingAll(words);
    }

    private static @Nullable Object convert(Position position, ResolvableType from, Object value, ResolvableType to)
            throws Refused {
        return position.declare(to).read(position.declare(from).write(value));
    }
}
