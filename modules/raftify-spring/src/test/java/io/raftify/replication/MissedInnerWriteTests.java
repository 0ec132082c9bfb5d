package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Half of an inner command never stays: the outer command fails, also if the startup check has missed the write. */
@NullMarked
class MissedInnerWriteTests {

    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    record Line(String warehouse, int quantity) {}

    static final class Warehouse {
        final String name;
        int stock = 5;

        Warehouse(String name) {
            this.name = name;
        }

        String name() {
            return name;
        }

        int take(int quantity) {
            if (stock < quantity) {
                throw new Refused();
            }
            stock -= quantity;
            return stock;
        }

        int drain() {
            int taken = stock;
            stock = 0;
            return taken;
        }
    }

    abstract static class Stock {
        @ReplicatedState
        final Map<String, Warehouse> warehouses =
                new TreeMap<>(Map.of("north", new Warehouse("north"), "south", new Warehouse("south")));

        public abstract void reserve(List<Line> lines);

        @ReplicatedQuery
        public List<Integer> levels() {
            return warehouses.values().stream().map(each -> each.stock).toList();
        }
    }

    static class Batch {
        private final Stock stock;

        @ReplicatedState
        private int refused;

        Batch(Stock stock) {
            this.stock = stock;
        }

        @ReplicatedCommand("batch.run")
        public int run(List<Line> lines) {
            try {
                stock.reserve(lines);
            } catch (Refused skipped) {
                refused++;
            }
            return refused;
        }
    }

    private static void assertNoHalfStays(Class<?>... beans) {
        ApplicationContextRunner runner = context(beans).withUserConfiguration(Batch.class);
        runner.run(context -> {
            List<Line> lines = List.of(new Line("north", 2), new Line("south", 9));

            Throwable told = catchThrowable(
                    () -> assertThat(context.getBean(Batch.class).run(lines)).isOne());

            assertThat(told instanceof AssertionError).isFalse();
            assertThat(context.getBean(Stock.class).levels())
                    .as("the caller got %s", told)
                    .containsExactly(5, 5);
        });
    }

    static class GroupedPlan extends Stock {
        @Override
        @ReplicatedCommand("reserve")
        public void reserve(List<Line> lines) {
            Map<Warehouse, List<Line>> plan = new LinkedHashMap<>();
            for (Line line : lines) {
                plan.computeIfAbsent(warehouses.get(line.warehouse()), none -> new ArrayList<>())
                        .add(line);
            }
            plan.forEach((warehouse, own) ->
                    warehouse.take(own.stream().mapToInt(Line::quantity).sum()));
        }
    }

    @Test
    void writeToTheKeysOfALocalMapOfGroups() {
        assertNoHalfStays(GroupedPlan.class);
    }

    static class Plan extends Stock {
        @Override
        @ReplicatedCommand("reserve")
        public void reserve(List<Line> lines) {
            Map<Warehouse, Line> plan = new LinkedHashMap<>();
            for (Line line : lines) {
                plan.put(warehouses.get(line.warehouse()), line);
            }
            for (Map.Entry<Warehouse, Line> step : plan.entrySet()) {
                step.getKey().take(step.getValue().quantity());
            }
        }
    }

    @Test
    void writeToTheKeysOfALocalMap() {
        assertNoHalfStays(Plan.class);
    }

    static class Picker implements Function<Warehouse, Integer> {
        @Override
        public Integer apply(Warehouse warehouse) {
            return warehouse.drain();
        }
    }

    static class WithFunctionBean extends Stock {
        private final Picker picker;

        WithFunctionBean(Picker picker) {
            this.picker = picker;
        }

        @Override
        @ReplicatedCommand("reserve")
        public void reserve(List<Line> lines) {
            int picked = warehouses.values().stream().map(picker).reduce(0, Integer::sum);
            if (picked < lines.stream().mapToInt(Line::quantity).sum()) {
                throw new Refused();
            }
        }
    }

    @Test
    void writeInABeanThatIsAFunction() {
        assertNoHalfStays(WithFunctionBean.class, Picker.class);
    }

    record Take(int quantity) implements Consumer<Warehouse> {
        @Override
        public void accept(Warehouse warehouse) {
            warehouse.take(quantity);
        }
    }

    static class WithNamedConsumer extends Stock {
        @Override
        @ReplicatedCommand("reserve")
        public void reserve(List<Line> lines) {
            warehouses.values().forEach(new Take(5));
            if (warehouses.values().stream().allMatch(each -> each.stock == 0)) {
                throw new Refused();
            }
        }
    }

    @Test
    void writeInANamedConsumer() {
        assertNoHalfStays(WithNamedConsumer.class);
    }

    static class WithCollector extends Stock {
        @Override
        @ReplicatedCommand("reserve")
        public void reserve(List<Line> lines) {
            Map<String, Integer> picked =
                    warehouses.values().stream().collect(Collectors.toMap(Warehouse::name, Warehouse::drain));
            for (Line line : lines) {
                if (picked.getOrDefault(line.warehouse(), 0) < line.quantity()) {
                    throw new Refused();
                }
            }
        }
    }

    @Test
    void writeInTheFunctionOfACollector() {
        assertNoHalfStays(WithCollector.class);
    }

    static final class Order {
        int total = 100;
    }

    static class Coupons {
        @ReplicatedState
        private final Map<String, Integer> unused = new TreeMap<>(Map.of("WELCOME", 30));

        @ReplicatedCommand("coupons.redeem")
        public void redeem(String code, Order order) {
            order.total -= unused.getOrDefault(code, 0);
            if (order.total < 80) {
                throw new Refused();
            }
            unused.remove(code);
        }
    }

    static class Orders {
        private final Coupons coupons;

        @ReplicatedState
        private final Map<String, Order> orders = new TreeMap<>();

        Orders(Coupons coupons) {
            this.coupons = coupons;
        }

        @ReplicatedCommand("orders.create")
        public boolean create(String id, String code) {
            Order order = new Order();
            orders.put(id, order);
            try {
                coupons.redeem(code, order);
                return true;
            } catch (Refused withoutCoupon) {
                return false;
            }
        }

        @ReplicatedCommand("orders.place")
        public boolean place(String id, Order order, String code) {
            orders.put(id, order);
            try {
                coupons.redeem(code, order);
                return true;
            } catch (Refused withoutCoupon) {
                return false;
            }
        }

        @ReplicatedQuery
        public List<Integer> totals() {
            return orders.values().stream().map(order -> order.total).toList();
        }
    }

    private static void assertNoDiscountStays(Consumer<Orders> command) {
        ApplicationContextRunner runner = context(Coupons.class, Orders.class);
        runner.run(context -> {
            Orders orders = context.getBean(Orders.class);

            Throwable told = catchThrowable(() -> command.accept(orders));

            assertThat(orders.totals()).as("the caller got %s", told).doesNotContain(70);
        });
    }

    @Test
    void writeToAnEntityThatTheOuterCommandHasCreatedAndStored() {
        assertNoDiscountStays(orders -> orders.create("1", "WELCOME"));
    }

    @Test
    void writeToAnArgumentThatTheOuterCommandHasStored() {
        assertNoDiscountStays(orders -> orders.place("1", new Order(), "WELCOME"));
    }
}
