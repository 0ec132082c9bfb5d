package io.raftify.replication.encoding.certain;

import static io.raftify.replication.encoding.certain.RoundTrips.isCertain;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.types.ClassModel;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.util.Assert;

/** Which constructors are known to keep the values that a reader gives them. */
@NullMarked
class CertainConstructorsTests {

    private static final AtomicInteger CONSTRUCTIONS = new AtomicInteger();

    enum Kind {
        SALE,
        REFUND
    }

    record Tested(
            long cents,
            Kind kind,
            BigDecimal rate,
            String name,
            @Nullable String note) {
        Tested {
            Objects.requireNonNull(rate, "rate");
            Assert.hasText(name, "name");
            if (cents < 0 && kind != Kind.REFUND) {
                throw new IllegalArgumentException("A sale of " + cents + " cents is invalid");
            }
            if (rate.compareTo(BigDecimal.ONE) > 0 || (note != null && note.length() > 10)) {
                throw new IllegalArgumentException();
            }
        }
    }

    record NotEmpty(List<String> tags) {
        NotEmpty {
            if (tags.isEmpty()) {
                throw new IllegalArgumentException();
            }
        }
    }

    record SizeOfCopy(List<String> tags) {
        SizeOfCopy {
            tags = List.copyOf(tags);
            if (tags.size() > 1) {
                throw new IllegalArgumentException();
            }
        }
    }

    record SizeOfArgument(List<String> tags) {
        SizeOfArgument {
            if (tags.size() > 1) {
                throw new IllegalArgumentException();
            }
        }
    }

    record SizeOfDiscardedCopy(List<String> tags) {
        SizeOfDiscardedCopy {
            if (List.copyOf(tags).size() > 1) {
                throw new IllegalArgumentException();
            }
        }
    }

    record Defaulted(@Nullable List<String> tags, @Nullable String name) {
        Defaulted {
            tags = tags == null ? List.of() : List.copyOf(tags);
            name = Objects.requireNonNullElse(name, "unnamed");
        }
    }

    /** It rejects its own default. */
    record DefaultedAndTested(@Nullable String name) {
        DefaultedAndTested {
            if (name == null) {
                name = "";
            } else if (name.isEmpty()) {
                throw new IllegalArgumentException();
            }
        }
    }

    record WithFee(long cents) {
        WithFee {
            cents = cents == 0 ? 0 : cents + 30;
        }
    }

    record Swapped(String from, String to) {
        Swapped(String from, String to) {
            this.from = to;
            this.to = from;
        }
    }

    record ByIdentity(String currency) {
        @SuppressWarnings("ReferenceEquality")
        ByIdentity {
            if (currency != "EUR") {
                throw new IllegalArgumentException();
            }
        }
    }

    record ByClock(Instant due) {
        ByClock {
            if (due.isBefore(Instant.now())) {
                throw new IllegalArgumentException();
            }
        }
    }

    record WithoutDuplicates(List<String> tags) {
        WithoutDuplicates {
            tags = List.copyOf(Set.copyOf(tags));
        }
    }

    record Counted(int number) {
        Counted {
            CONSTRUCTIONS.incrementAndGet();
        }
    }

    static final class Named {
        final String name;
        final @Nullable String note;

        Named(String name, @Nullable String note) {
            this.name = Objects.requireNonNull(name);
            this.note = note;
        }
    }

    static final class Positive {
        final int quantity;

        Positive(int quantity) {
            if (quantity < 1) {
                throw new IllegalArgumentException();
            }
            this.quantity = quantity;
        }
    }

    static final class WithDerivedField {
        final long cents;
        final long tax;

        WithDerivedField(long cents) {
            this.cents = cents;
            this.tax = 0;
        }
    }

    static class Entity {
        @Nullable Long version = 0L;

        Instant created = Instant.now();
    }

    static final class Address {
        @Nullable String city;
    }

    static final class Customer extends Entity {
        @Nullable String name = "unnamed";

        Kind kind = Kind.SALE;
        Address address = new Address();
        List<String> tags = new ArrayList<>();
    }

    static class Numbered {
        int number = CONSTRUCTIONS.incrementAndGet();
    }

    static final class NumberedBySuperclass extends Numbered {}

    static final class NumberedByField {
        Numbered part = new Numbered();
    }

    static final class Overwriting extends Entity {
        Overwriting(Long version) {
            super.version = version;
            this.version = 1L;
        }
    }

    static final class WithTransientField {
        transient int visits;
    }

    static final class WithConstant {
        static final WithConstant ZERO = new WithConstant(0);
        final long cents;

        WithConstant(long cents) {
            this.cents = cents;
        }
    }

    @Test
    void recordMayTestScalarsByValue() {
        assertThat(isCertain(new Tested(-5, Kind.REFUND, BigDecimal.ONE, "tea", null)))
                .isTrue();
        assertThat(isCertain(new Tested(5, Kind.SALE, BigDecimal.ZERO, "tea", "green")))
                .isTrue();
    }

    @Test
    void listThatTheConstructorHasTestedMustBeImmutable() {
        List<String> emptiedLater = new ArrayList<>(List.of("a"));
        NotEmpty value = new NotEmpty(emptiedLater);
        emptiedLater.clear();

        assertThat(isCertain(new NotEmpty(List.of("a")))).isTrue();
        assertThat(isCertain(value)).isFalse();
    }

    @Test
    void recordMayTestOnlyTheSizeOfTheCopyThatItKeeps() {
        List<String> tags = new ArrayList<>(List.of("a"));
        SizeOfCopy copied = new SizeOfCopy(tags);
        List<Object> grown = List.of(new SizeOfArgument(tags), new SizeOfDiscardedCopy(tags));
        tags.add("b");

        assertThat(isCertain(copied)).isTrue();
        assertThat(grown).noneMatch(RoundTrips::isCertain);
    }

    @Test
    void constructorMayReplaceNullUnlessItAlsoTestsValues() {
        assertThat(isCertain(new Defaulted(null, null))).isTrue();
        assertThat(isCertain(new Defaulted(List.of("a"), "tea"))).isTrue();
        assertThat(isCertain(new DefaultedAndTested(null))).isFalse();
    }

    @Test
    void recordIsUnknownIfItsConstructorMayChangeOrRejectACopy() {
        assertThat(List.of(
                        new WithFee(0),
                        new Swapped("a", "a"),
                        new ByIdentity("EUR"),
                        new ByClock(Instant.parse("9000-01-01T00:00:00Z")),
                        new WithoutDuplicates(List.of("a"))))
                .noneMatch(RoundTrips::isCertain);
    }

    @Test
    void constructorWithAnEffectIsUnknownAndIsNotRun() {
        List<Object> values =
                List.of(new Counted(1), new Numbered(), new NumberedBySuperclass(), new NumberedByField());
        int before = CONSTRUCTIONS.get();

        assertThat(values).noneMatch(RoundTrips::isCertain);
        assertThat(CONSTRUCTIONS).hasValue(before);
    }

    @Test
    void classMayOnlyCheckForNullBecauseASnapshotSkipsItsConstructor() {
        assertThat(isCertain(new Named("tea", null))).isTrue();
        assertThat(isCertain(ClassModel.of(Named.class).newInstance())).isFalse();
        assertThat(isCertain(new Positive(1))).isFalse();
    }

    @Test
    void mutableClassMayGiveItsFieldsFirstValues() {
        Customer customer = new Customer();
        customer.name = null;
        customer.version = 7L;
        customer.address.city = "Springfield";
        customer.tags.add("new");

        assertThat(isCertain(customer)).isTrue();
    }

    @Test
    void classIsUnknownIfItsConstructorOverwritesAnInheritedField() {
        Overwriting value = new Overwriting(1L);
        value.version = 7L;

        assertThat(isCertain(value)).isFalse();
    }

    @Test
    void classIsUnknownIfAFieldOrAnIdentityMayBeLost() {
        assertThat(List.of(new WithDerivedField(7), new WithTransientField(), WithConstant.ZERO))
                .noneMatch(RoundTrips::isCertain);
    }
}
