package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.testnode.SingleMemberNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lookups by the first components of a key, in beans. {@code PrefixModelTests} covers the types of components. */
@NullMarked
class PrefixLookupTests {

    private static final List<Integer> decodedDistricts = Collections.synchronizedList(new ArrayList<>());

    record Id(int district, long number) {
        Id {
            decodedDistricts.add(district);
        }
    }

    record Customer(int home, @Nullable String last, String first) {
        Customer {
            decodedDistricts.add(home);
        }
    }

    record ByName(int district, @Nullable String last, String first) {}

    record InDistrict(@Nullable Integer district) {}

    record Named(int district, @Nullable String last) {}

    record Numbered(long number) {}

    record Wide(long district) {}

    record TooLong(int district, long number, int third, int fourth) {}

    record Generic<T>(T district) {}

    record Empty() {}

    static final class Immutable {
        final int district;

        Immutable(int district) {
            this.district = district;
        }
    }

    static final class Mutable {
        int district;
    }

    static class Customers {

        @ReplicatedState
        final StoredMap<Id, Customer> rows = StoredMap.create();

        final StoredIndex<ByName, Id, Customer> byName = rows.index(ByName.class);
        final NavigableMap<Id, Customer> second = rows.withPrefix(new InDistrict(2));
        final NavigableMap<Id, Customer> mismatched = rows.withPrefix(new Wide(2));

        @ReplicatedCommand("add")
        public void add(int district, @Nullable String last, String first) {
            rows.put(new Id(district, rows.size()), new Customer(district, last, first));
        }

        @ReplicatedCommand(value = "clear", atomic = true)
        public void clear(int district, boolean fail) {
            rows.withPrefix(new InDistrict(district)).clear();
            if (fail) {
                throw new IllegalStateException("failed");
            }
        }

        @ReplicatedQuery
        public <T> T read(Function<Customers, T> query) {
            return query.apply(this);
        }

        @ReplicatedQuery(snapshot = true)
        public List<String> export(int district, Runnable meanwhile) {
            meanwhile.run();
            InDistrict prefix = new InDistrict(district);
            return firstNames(Stream.concat(rows.withPrefix(prefix).entrySet().stream(), byName.withPrefix(prefix)));
        }
    }

    private static List<String> firstNames(Stream<Map.Entry<Id, Customer>> entries) {
        return entries.map(entry -> entry.getValue().first()).toList();
    }

    private static List<String> inMap(Customers customers, Object prefix) {
        return customers.read(bean -> firstNames(bean.rows.withPrefix(prefix).entrySet().stream()));
    }

    private static Customers filled(Customers customers) {
        customers.add(1, "Li", "Al");
        customers.add(2, "Lin", "Bo");
        customers.add(2, "Li", "Cy");
        customers.add(3, "Li", "Di");
        return customers;
    }

    private static void inPlainObjectAndBean(Consumer<Customers> test) {
        test.accept(new Customers());
        context(Customers.class).run(context -> test.accept(context.getBean(Customers.class)));
    }

    @Test
    void prefixIsARecordOrAnImmutableClass() {
        inPlainObjectAndBean(customers -> {
            assertThat(inMap(customers, new InDistrict(2))).isEmpty();
            filled(customers);

            for (Object prefix : List.of(new InDistrict(2), new Immutable(2), new Generic<>(2))) {
                assertThat(inMap(customers, prefix)).containsExactly("Bo", "Cy");
            }
            assertThat(inMap(customers, new InDistrict(null))).isEmpty();
        });
    }

    @Test
    void mismatchNamesBothTypes() {
        Map<Object, String> causes = Map.of(
                new Numbered(1),
                "it has 'number' where the key has 'district'",
                new Wide(1),
                "'district' has the type long, but the key has int",
                new Generic<>("1"),
                "'district' has the type java.lang.String",
                new TooLong(1, 1, 1, 1),
                "more components",
                new Empty(),
                "not a record with components",
                new Mutable(),
                "immutable class",
                1,
                "not a record");
        inPlainObjectAndBean(customers -> {
            filled(customers);
            causes.forEach((prefix, cause) -> {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> inMap(customers, prefix))
                        .withMessageContainingAll(prefix.getClass().getName(), Id.class.getName(), cause);
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> customers.read(bean -> bean.byName.descendingWithPrefix(prefix)))
                        .withMessageContainingAll(prefix.getClass().getName(), ByName.class.getName(), cause);
            });
        });
    }

    @Test
    void keyWithoutComponentsHasNoPrefix() {
        StoredMap<String, Integer> map = StoredMap.create();
        map.put("ab", 1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> map.withPrefix("a"))
                .withMessageContaining("Use subMap");
    }

    @Test
    void nestedTypeArgumentsMustMatch() {
        StoredMap<Generic<Generic<Long>>, Integer> map = StoredMap.create();
        map.put(new Generic<>(new Generic<>(1L)), 1);

        assertThat(map.withPrefix(new Generic<>(new Generic<>(1L)))).hasSize(1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> map.withPrefix(new Generic<>(new Generic<>(1))))
                .withMessageContaining("'district.district' has the type java.lang.Integer");
    }

    @Test
    void viewInAFieldIsCheckedWhenItIsUsed() {
        inPlainObjectAndBean(customers -> {
            assertThat(filled(customers).<Integer>read(bean -> bean.second.size()))
                    .isEqualTo(2);
            assertThatIllegalArgumentException().isThrownBy(() -> customers.read(bean -> bean.mismatched.size()));
        });
    }

    @Test
    void firstKeyOfAPlainMapMayBePutThroughAView() {
        NavigableMap<Id, Integer> view = StoredMap.<Id, Integer>create().withPrefix(new InDistrict(2));

        assertThatIllegalArgumentException().isThrownBy(() -> view.put(new Id(1, 1), 1));
        view.put(new Id(2, 1), 1);
        assertThat(view).containsOnlyKeys(new Id(2, 1));
    }

    @Test
    void decodesOnlyMatchingRows() {
        context(Customers.class).run(context -> {
            Customers customers = filled(context.getBean(Customers.class));
            decodedDistricts.clear();

            assertThat(customers.export(2, () -> {})).hasSize(4);
            assertThat(customers.<Long>read(bean ->
                            bean.byName.descendingWithPrefix(new InDistrict(2)).count()))
                    .isEqualTo(2);

            assertThat(decodedDistricts).containsOnly(2);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void worksInRollbacksAndSnapshotQueriesAtEachFormatLevel(int level) {
        context(Customers.class).run(context -> {
            context.getBean(SingleMemberNode.class).setFormatLevel(level);
            Customers customers = filled(context.getBean(Customers.class));
            assertThatIllegalStateException().isThrownBy(() -> customers.clear(2, true));

            List<String> exported = customers.export(
                    2,
                    () -> assertThat(CompletableFuture.runAsync(() -> customers.clear(2, false)))
                            .succeedsWithin(Duration.ofMinutes(1)));

            assertThat(exported).containsExactly("Bo", "Cy", "Cy", "Bo");
            assertThat(customers.export(2, () -> {})).isEmpty();
            assertThat(customers.export(3, () -> {})).containsExactly("Di", "Di");
        });
    }

    @Test
    void indexAgreesWithATreeMap() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("PrefixLookupTests: -Draftify.test.seed=" + seed);
        Random random = new Random(seed);
        List<Integer> districts = List.of(Integer.MIN_VALUE, 255, Integer.MAX_VALUE);
        List<@Nullable String> names =
                new ArrayList<>(Arrays.asList(null, "", "a", "a\0", "\uffff", "a".repeat(1_000)));
        // These prefixes end around the place where the index splits a long position.
        IntStream.range(457, 461).mapToObj("a"::repeat).forEach(names::add);
        inPlainObjectAndBean(customers -> {
            NavigableMap<String, Named> byFirstName = new TreeMap<>();
            for (int round = 0; round < 100; round++) {
                Named prefix = new Named(
                        districts.get(random.nextInt(districts.size())), names.get(random.nextInt(names.size())));
                List<String> expected = new ArrayList<>(byFirstName.keySet());
                expected.removeIf(first -> !prefix.equals(byFirstName.get(first)));

                assertThat(customers.<List<String>>read(bean -> firstNames(bean.byName.withPrefix(prefix))))
                        .isEqualTo(expected);
                Collections.reverse(expected);
                assertThat(customers.<List<String>>read(bean -> firstNames(bean.byName.descendingWithPrefix(prefix))))
                        .isEqualTo(expected);

                String first = random.nextInt(100) + "-" + round;
                customers.add(prefix.district(), prefix.last(), first);
                byFirstName.put(first, prefix);
            }
        });
    }

    static class Tickets {

        @ReplicatedState
        final StoredMap<Named, Long> open = StoredMap.create();

        @ReplicatedCommand("take")
        public boolean take(int district) {
            return open.withPrefix(new InDistrict(district)).pollFirstEntry() != null;
        }

        @ReplicatedQuery(snapshot = true)
        public int count(int district) {
            return open.withPrefix(new InDistrict(district)).size();
        }
    }

    static class TakesInAQuery extends Tickets {

        @ReplicatedQuery
        public boolean peek(int district) {
            return open.withPrefix(new InDistrict(district)).pollFirstEntry() != null;
        }
    }

    @Test
    void startupCheckFindsAQueryThatWritesThroughTheView() {
        assertThat(findings(context(Tickets.class))).isEmpty();
        assertThat(findings(context(TakesInAQuery.class))).contains("peek", "open", "pollFirstEntry");
    }
}
