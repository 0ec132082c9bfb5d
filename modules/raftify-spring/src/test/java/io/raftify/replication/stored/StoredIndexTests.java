package io.raftify.replication.stored;

import static io.raftify.replication.ReplicationTestSupport.context;
import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsFirst;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.testing.TestRounds;
import io.raftify.testnode.SingleMemberNode;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares every lookup with a filtered and sorted copy of the map. */
@NullMarked
class StoredIndexTests {

    enum Level {
        HIGH,
        LOW
    }

    record Id(@Nullable Level shelf, String region, long number) {}

    record Address(@Nullable String city, int floor) {}

    record Order(
            List<String> items,
            @Nullable Address address,
            @Formerly("customer") @Nullable String buyer,
            BigDecimal price,
            Optional<Level> level,
            long serial) {
        Order {
            items = List.copyOf(items);
        }
    }

    record ByBuyer(@Nullable String buyer) {}

    record ByLevel(@Nullable Level level, Long number, BigDecimal price) {}

    record ByAddress(@Nullable Address address, String region) {}

    private static final Comparator<Id> IDS = comparing(Id::shelf, nullsFirst(naturalOrder()))
            .thenComparing(Id::region)
            .thenComparing(Id::number);

    static class Shop {

        @ReplicatedState
        final StoredMap<Id, Order> orders = StoredMap.create();

        final StoredIndex<ByBuyer, Id, Order> byBuyer = orders.index(ByBuyer.class);
        final StoredIndex<ByLevel, Id, Order> byLevel = orders.index(ByLevel.class);
        final StoredIndex<ByAddress, Id, Order> byAddress = orders.index(ByAddress.class);

        private Consumer<Shop> script = unused -> {};

        public void script(Consumer<Shop> next) {
            script = next;
        }

        @ReplicatedCommand(value = "atomic", atomic = true)
        public void atomic() {
            script.accept(this);
        }

        @ReplicatedQuery
        public <T> T read(Function<Shop, T> query) {
            return query.apply(this);
        }
    }

    private final Random random = seeded();

    private static Random seeded() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("StoredIndexTests: -Draftify.test.seed=" + seed);
        return new Random(seed);
    }

    @Test
    void agreesWithASortedCopyThroughRollbacksAndSnapshots() {
        context(Shop.class).run(context -> {
            Shop bean = context.getBean(Shop.class);
            NavigableMap<Id, Order> committed = new TreeMap<>(IDS);
            for (int round = 0; round < TestRounds.of(15, 60); round++) {
                NavigableMap<Id, Order> model = new TreeMap<>(committed);
                boolean rollBack = random.nextInt(3) == 0;
                bean.script(shop -> {
                    change(shop, model);
                    compare(shop, model);
                    if (rollBack) {
                        throw new IllegalArgumentException();
                    }
                });
                if (rollBack) {
                    assertThatIllegalArgumentException().isThrownBy(bean::atomic);
                } else {
                    bean.atomic();
                    committed.clear();
                    committed.putAll(model);
                }
                if (round % 7 == 0) {
                    SingleMemberNode node = context.getBean(SingleMemberNode.class);
                    node.restore(node.writeSnapshot());
                }
                assertThat(bean.<Integer>read(shop -> compare(shop, committed))).isEqualTo(committed.size());
            }
        });
    }

    @Test
    void plainObjectHasTheSameOrder() {
        Shop shop = new Shop();
        NavigableMap<Id, Order> model = new TreeMap<>(IDS);
        for (int round = 0; round < 60; round++) {
            change(shop, model);
            assertThat(compare(shop, model)).isEqualTo(shop.orders.size());
        }
    }

    @Test
    void streamWorksOnlyWithinItsQuery() {
        context(Shop.class).run(context -> {
            Shop bean = context.getBean(Shop.class);
            Stream<?> escaped = bean.read(shop -> shop.byBuyer.ascending());

            assertThatIllegalStateException().isThrownBy(escaped::toList).withMessageContaining("return a copy");
            assertThatIllegalStateException()
                    .isThrownBy(() -> bean.read(shop -> shop.byBuyer))
                    .withMessageContaining("Return a copy");
        });
    }

    private void change(Shop shop, NavigableMap<Id, Order> model) {
        for (int step = 0; step < 30; step++) {
            Id id = id();
            int choice = random.nextInt(200);
            if (choice == 0) {
                shop.orders.clear();
                model.clear();
            } else if (choice < 10) {
                ByBuyer buyer = new ByBuyer(name());
                shop.byBuyer.get(buyer).forEach(entry -> shop.orders.remove(entry.getKey()));
                model.values().removeIf(order -> buyer.equals(new ByBuyer(order.buyer())));
            } else if (choice < 50) {
                assertThat(shop.orders.remove(id)).isEqualTo(model.remove(id));
            } else {
                Order order = order();
                assertThat(shop.orders.put(id, order)).isEqualTo(model.put(id, order));
            }
        }
    }

    private Id id() {
        return new Id(level(), random.nextInt(4) == 0 ? "r".repeat(455) : "r", random.nextInt(20) - 5);
    }

    private @Nullable Level level() {
        int choice = random.nextInt(3);
        return choice == 2 ? null : Level.values()[choice];
    }

    /** Long names share their start, and end around the places where a position is cut. */
    private @Nullable String name() {
        return switch (random.nextInt(8)) {
            case 0 -> null;
            case 1, 2 -> "n".repeat(445 + random.nextInt(22)) + "az".charAt(random.nextInt(2));
            case 3 -> "n".repeat(915 + random.nextInt(20));
            case 4 -> "n".repeat(2_000) + random.nextInt(3);
            default -> List.of("", "ann", "anna", "é\ud800", "z").get(random.nextInt(5));
        };
    }

    private Order order() {
        return new Order(
                List.of("buyer", "price"),
                random.nextInt(4) == 0 ? null : new Address(name(), random.nextInt(3) - 1),
                name(),
                BigDecimal.valueOf(random.nextInt(5) * 10L - 20, random.nextInt(2)),
                Optional.ofNullable(level()),
                random.nextLong());
    }

    private int compare(Shop shop, NavigableMap<Id, Order> model) {
        Comparator<@Nullable String> text = nullsFirst(naturalOrder());
        compare(shop.byBuyer, model, (id, order) -> new ByBuyer(order.buyer()), comparing(ByBuyer::buyer, text));
        compare(
                shop.byLevel,
                model,
                (id, order) -> new ByLevel(order.level().orElse(null), id.number(), order.price()),
                comparing(ByLevel::level, nullsFirst(naturalOrder()))
                        .thenComparing(ByLevel::number)
                        .thenComparing(ByLevel::price));
        return compare(
                shop.byAddress,
                model,
                (id, order) -> new ByAddress(order.address(), id.region()),
                comparing(
                                ByAddress::address,
                                nullsFirst(comparing(Address::city, text).thenComparing(Address::floor)))
                        .thenComparing(ByAddress::region));
    }

    private <I> int compare(
            StoredIndex<I, Id, Order> index,
            Map<Id, Order> model,
            BiFunction<Id, Order, I> keyOf,
            Comparator<I> order) {
        Function<Map.Entry<Id, Order>, I> key = entry -> keyOf.apply(entry.getKey(), entry.getValue());
        Comparator<Map.Entry<Id, Order>> byKey = comparing(key, order);
        Comparator<Map.Entry<Id, Order>> up = byKey.thenComparing(Map.Entry::getKey, IDS);
        List<Map.Entry<Id, Order>> all = model.entrySet().stream().sorted(up).toList();
        List<Map.Entry<Id, Order>> reversed = all.stream().sorted(up.reversed()).toList();
        check(index.ascending(), all, entry -> true);
        check(index.descending(), reversed, entry -> true);
        Map.Entry<Id, Order> absent = Map.entry(id(), order());
        for (Map.Entry<Id, Order> at : List.of(absent, all.isEmpty() ? absent : all.get(random.nextInt(all.size())))) {
            check(index.get(key.apply(at)), all, entry -> byKey.compare(entry, at) == 0);
            check(index.from(key.apply(at)), all, entry -> byKey.compare(entry, at) >= 0);
            check(index.after(key.apply(at), at.getKey()), all, entry -> up.compare(entry, at) > 0);
            check(index.descendingFrom(key.apply(at)), reversed, entry -> byKey.compare(entry, at) <= 0);
            check(index.before(key.apply(at), at.getKey()), reversed, entry -> up.compare(entry, at) < 0);
            if (byKey.compare(absent, at) <= 0) {
                check(
                        index.between(key.apply(absent), key.apply(at)),
                        all,
                        entry -> byKey.compare(entry, absent) >= 0 && byKey.compare(entry, at) < 0);
            }
        }
        return (int) index.ascending().count();
    }

    private static void check(
            Stream<Map.Entry<Id, Order>> found,
            List<Map.Entry<Id, Order>> all,
            Predicate<Map.Entry<Id, Order>> expected) {
        assertThat(found.toList()).isEqualTo(all.stream().filter(expected).toList());
    }
}
