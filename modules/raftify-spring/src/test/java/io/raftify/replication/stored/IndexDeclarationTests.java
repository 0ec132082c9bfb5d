package io.raftify.replication.stored;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.committed;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.analysis.Finding;
import io.raftify.replication.analysis.Inspection;
import io.raftify.testnode.SingleMemberNode;
import java.time.Period;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.InitializingBean;

/** The ways to declare an index, each of which works or is rejected by name. */
@NullMarked
class IndexDeclarationTests {

    record Order(String buyer, long cents) {}

    record ByBuyer(String buyer) {
        ByBuyer {
            Objects.requireNonNull(buyer);
        }
    }

    /** Has an exact equals method of its own, as a Kotlin record does. */
    record AlsoByBuyer(String buyer) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof AlsoByBuyer that && buyer.equals(that.buyer);
        }

        @Override
        public int hashCode() {
            return buyer.hashCode();
        }
    }

    record ByCents(long cents) {}

    record ByValue(String value) {}

    record Misspelled(String byer) {}

    record Narrow(int cents) {}

    record Empty() {}

    record ByTags(List<String> tags) {}

    record ByCoupon(Optional<String> coupon) {}

    record ByDelay(Period delay) {}

    record Lowered(long cents, String buyer) {
        Lowered {
            buyer = buyer.toLowerCase(Locale.ROOT);
        }
    }

    record Defaulted(String buyer) {
        Defaulted(String buyer) {
            this.buyer = buyer.isEmpty() ? "nobody" : buyer;
        }
    }

    record IgnoringCase(String buyer) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof IgnoringCase that && buyer.equalsIgnoreCase(that.buyer);
        }

        @Override
        public int hashCode() {
            return buyer.length();
        }
    }

    static Stream<Arguments> unfitRecords() {
        return Stream.of(
                Arguments.of(String.class, "not a record", "Declare a record"),
                Arguments.of(Empty.class, "not a record with components", "Declare a record"),
                Arguments.of(ByTags.class, "'tags'", "second StoredMap"),
                Arguments.of(ByCoupon.class, "'coupon'", "Declare it as java.lang.String"),
                Arguments.of(ByDelay.class, "'delay'", "Use a string, number"),
                Arguments.of(Lowered.class, "assigns 'buyer'", "store that form"),
                Arguments.of(Defaulted.class, "assigns 'buyer'", "store that form"),
                Arguments.of(IgnoringCase.class, "equals", "store that form"));
    }

    @ParameterizedTest
    @MethodSource("unfitRecords")
    void classThatCannotBeAnIndexIsRejected(Class<?> type, String problem, String fix) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StoredMap.create().index(type))
                .withMessageContainingAll(type.getName(), problem, fix);
    }

    static class Shop {

        @ReplicatedState
        final StoredMap<Long, Order> orders = StoredMap.create();

        @ReplicatedCommand("shop.place")
        public void place(long id, String buyer) {
            orders.put(id, new Order(buyer, id));
        }
    }

    static class Mismatched extends Shop {

        Mismatched(Class<?> type) {
            var unused = orders.index(type);
        }
    }

    static Stream<Arguments> mismatches() {
        return Stream.of(
                Arguments.of(
                        Misspelled.class, "Misspelled has the component 'byer', which neither Order(buyer, cents)"),
                Arguments.of(ByValue.class, "ByValue has the component 'value', which neither"),
                Arguments.of(Narrow.class, "'cents' of the type int, but the value has long"));
    }

    @ParameterizedTest
    @MethodSource("mismatches")
    void mismatchFailsTheStartOrThePlainLookup(Class<?> type, String problem) {
        context()
                .withBean("shop", Mismatched.class, () -> new Mismatched(type))
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("'orders'", problem));

        Shop plain = new Mismatched(type);
        plain.place(1, "ann");
        assertThatIllegalStateException()
                .isThrownBy(() -> plain.orders.index(type).ascending().toList())
                .withMessageContaining(problem);
    }

    static class Marked extends Shop {
        @ReplicatedState
        final StoredIndex<ByBuyer, Long, Order> byBuyer = orders.index(ByBuyer.class);
    }

    static class Static extends Shop {
        static @Nullable StoredIndex<ByBuyer, Long, Order> byBuyer;
    }

    @Test
    void markedOrStaticFieldFailsTheStart() {
        context(Marked.class)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("'byBuyer'", "Remove the annotation"));
        context(Static.class)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("'byBuyer'", "instance field"));
    }

    static class Varied extends Shop implements InitializingBean {

        @ReplicatedState
        final StoredMap<Long, String> names = StoredMap.create();

        private final StoredIndex<ByBuyer, Long, Order> first;
        private final StoredIndex<ByValue, Long, String> byName = names.index(ByValue.class);
        private @Nullable StoredIndex<AlsoByBuyer, Long, Order> initialized;

        Varied() {
            orders.put(1L, new Order("ann", 1));
            first = orders.index(ByBuyer.class);
            names.putAll(Map.of(7L, "ann", 8L, "bob"));
        }

        @Override
        public void afterPropertiesSet() {
            initialized = orders.index(AlsoByBuyer.class);
        }

        @ReplicatedQuery
        public List<Long> find(String buyer) {
            return Stream.of(
                            first.get(new ByBuyer(buyer)),
                            orders.index(ByBuyer.class).get(new ByBuyer(buyer)),
                            Objects.requireNonNull(initialized).get(new AlsoByBuyer(buyer)),
                            byName.get(new ByValue(buyer)))
                    .flatMap(entries -> entries.map(Map.Entry::getKey))
                    .toList();
        }

        @ReplicatedQuery
        public long late() {
            return orders.index(ByCents.class).ascending().count();
        }

        @ReplicatedCommand(value = "shop.cancel", atomic = true)
        public void cancel(String buyer) {
            first.get(new ByBuyer(buyer)).forEach(entry -> orders.remove(entry.getKey()));
        }
    }

    @Test
    void indexIsDeclaredWhileTheBeanIsCreated() {
        context(KeyOrderTests.Counter.class).withBean("shop", Varied.class).run(context -> {
            // Only entries below level 5 have a rollback scope.
            context.getBean(SingleMemberNode.class).setFormatLevel(4);
            Varied shop = context.getBean(Varied.class);
            assertThat(shop.find("ann")).containsExactly(1L, 1L, 1L, 7L);
            shop.place(2, "ann");
            assertThat(shop.find("ann")).containsExactly(1L, 2L, 1L, 2L, 1L, 2L, 7L);
            shop.cancel("ann");
            assertThat(shop.find("ann")).containsExactly(7L);

            assertThat(commands(context.getBean(SingleMemberNode.class))
                            .get(1)
                            .getRollbackScope()
                            .getBeansList())
                    .containsExactly("shop");
            assertThatIllegalStateException()
                    .isThrownBy(shop::late)
                    .withMessageContainingAll("ByCents", "'shop.orders'", "initializer of a field");
        });
    }

    static class Unguarded extends Shop {

        private final StoredIndex<ByBuyer, Long, Order> byBuyer = orders.index(ByBuyer.class);

        public long count() {
            return byBuyer.ascending().count();
        }
    }

    @Test
    void bytecodeCheckReportsOnlyAReadOutsideAQuery() {
        assertThat(Inspection.of(new ClassFiles(), Varied.class, StreamedState.class)
                        .findings())
                .isEmpty();
        assertThat(Inspection.of(new ClassFiles(), Unguarded.class, StreamedState.class)
                        .findings())
                .map(Finding::text)
                .singleElement()
                .asString()
                .contains("outside a command or query (byBuyer)");
    }

    record Job<L>(L level) {}

    record ByLevel(KeyOrderTests.Level level) {}

    record ByReordered(KeyOrderTests.Reordered level) {}

    record ByInserted(KeyOrderTests.Inserted level) {}

    static class Jobs<L> {

        @ReplicatedState
        final StoredMap<Long, Job<L>> jobs = StoredMap.create();

        private final StoredIndex<?, Long, Job<L>> byLevel;

        Jobs(Class<?> index) {
            byLevel = jobs.index(index);
        }

        @ReplicatedCommand("jobs.next")
        public boolean next() {
            return byLevel.ascending().findFirst().isPresent();
        }
    }

    static class Before extends Jobs<KeyOrderTests.Level> {
        Before() {
            super(ByLevel.class);
        }
    }

    static class After extends Jobs<KeyOrderTests.Reordered> {
        After() {
            super(ByReordered.class);
        }
    }

    static class Compatible extends Jobs<KeyOrderTests.Inserted> {
        Compatible() {
            super(ByInserted.class);
        }
    }

    @Test
    void commandThatReadsAnIndexParksInAVersionWithAnotherOrder() {
        context().withBean("jobs", Before.class).run(before -> {
            before.getBean(Before.class).next();
            byte[] entry = before.getBean(SingleMemberNode.class).entries().get(0);

            context().withBean("jobs", After.class).run(after -> {
                Supplier<?> apply =
                        () -> after.getBean(ReplicatedStateMachine.class).apply(committed(1, entry));
                assertThatExceptionOfType(UnsupportedEntryException.class)
                        .isThrownBy(apply::get)
                        .withMessageContaining("sorts the keys of [jobs.jobs] differently");
            });
            context()
                    .withBean("jobs", Compatible.class)
                    .run(compatible -> assertThat(compatible
                                    .getBean(ReplicatedStateMachine.class)
                                    .apply(committed(1, entry)))
                            .isNotEmpty());
        });
    }
}
