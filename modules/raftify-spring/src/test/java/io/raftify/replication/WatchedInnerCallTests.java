package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import reactor.core.publisher.Mono;

/** Outer commands that catch the exceptions of inner ones. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class WatchedInnerCallTests {

    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static ApplicationContextRunner withoutFinding(Class<?>... beans) {
        assertThat(findings(context(beans))).isEmpty();
        return context(beans);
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

    static class StreamedOrders implements StreamedState {
        private final Coupons coupons;
        private final List<Order> orders = new ArrayList<>();

        StreamedOrders(Coupons coupons) {
            this.coupons = coupons;
        }

        @ReplicatedCommand("orders.create")
        public boolean create(String code) {
            Order order = new Order();
            orders.add(order);
            try {
                coupons.redeem(code, order);
                return true;
            } catch (Refused withoutCoupon) {
                return false;
            }
        }

        @ReplicatedQuery
        public List<Integer> totals() {
            return orders.stream().map(order -> order.total).toList();
        }

        @Override
        public StateSnapshot snapshot() {
            int[] totals = orders.stream().mapToInt(order -> order.total).toArray();
            return out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(totals.length);
                for (int total : totals) {
                    data.writeInt(total);
                }
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            orders.clear();
            for (int left = data.readInt(); left > 0; left--) {
                Order order = new Order();
                order.total = data.readInt();
                orders.add(order);
            }
        }
    }

    @Test
    void writeToAnArgumentThatAStreamedStateHolds() {
        context(Coupons.class, StreamedOrders.class).run(context -> {
            StreamedOrders orders = context.getBean(StreamedOrders.class);

            Throwable told = catchThrowable(() -> orders.create("WELCOME"));

            assertThat(orders.totals()).as("the caller got %s", told).doesNotContain(70);
        });
    }

    /** A cart has one line for each article. */
    record Line(String sku, int cents) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Line line && line.sku.equals(sku);
        }

        @Override
        public int hashCode() {
            return sku.hashCode();
        }
    }

    static final class Cart {
        final Set<Line> lines = new HashSet<>();

        void put(Line line) {
            lines.remove(line);
            lines.add(line);
        }

        int total() {
            return lines.stream().mapToInt(Line::cents).sum();
        }
    }

    static class Offers {
        @ReplicatedState
        int granted;

        @ReplicatedCommand("offers.apply")
        public void apply(Cart cart) {
            cart.put(new Line("pen", 70));
            if (cart.total() < 80) {
                throw new Refused();
            }
            granted++;
        }
    }

    static class Carts {
        private final Offers offers;

        @ReplicatedState
        private final Map<String, Cart> carts = new TreeMap<>();

        Carts(Offers offers) {
            this.offers = offers;
        }

        @ReplicatedCommand("carts.create")
        public boolean create(String id) {
            Cart cart = new Cart();
            cart.put(new Line("pen", 100));
            carts.put(id, cart);
            try {
                offers.apply(cart);
                return true;
            } catch (Refused withoutOffer) {
                return false;
            }
        }

        @ReplicatedQuery
        public List<Integer> totals() {
            return carts.values().stream().map(Cart::total).toList();
        }
    }

    @Test
    void elementOfAHashSetReplacedByAnEqualOne() {
        context(Offers.class, Carts.class).run(context -> {
            Carts carts = context.getBean(Carts.class);

            Throwable told = catchThrowable(() -> carts.create("1"));

            assertThat(carts.totals()).as("the caller got %s", told).doesNotContain(70);
        });
    }

    static class Stock {
        @ReplicatedState
        private final Map<String, Integer> free = new TreeMap<>();

        @ReplicatedCommand("stock.take")
        public Mono<Integer> take(String sku) {
            if (!free.containsKey(sku)) {
                return Mono.error(NoSuchElementException::new);
            }
            return Mono.just(free.merge(sku, -1, Integer::sum));
        }
    }

    static class Desk {
        private final Stock stock;

        Desk(Stock stock) {
            this.stock = stock;
        }

        @ReplicatedCommand("desk.order")
        public Mono<Integer> order(String sku) {
            return stock.take(sku).onErrorReturn(-1);
        }
    }

    @Test
    void errorOfAMonoFromAConstructorReferenceCanBeCaught() {
        withoutFinding(Stock.class, Desk.class)
                .run(context -> assertThat(
                                context.getBean(Desk.class).order("pen").block())
                        .isEqualTo(-1));
    }

    static final class Ticket {
        String holder = "";
    }

    static class Tickets {
        @ReplicatedState
        private final Map<String, Map<String, Ticket>> byShow = new HashMap<>();

        @ReplicatedCommand("tickets.issue")
        public void issue(String show, String holder) {
            if (holder.isEmpty()) {
                throw new Refused();
            }
            byShow.computeIfAbsent(show, none -> new HashMap<>()).put(holder, new Ticket());
        }
    }

    static class Imports {
        private final Tickets tickets;

        @ReplicatedState
        private int skipped;

        Imports(Tickets tickets) {
            this.tickets = tickets;
        }

        @ReplicatedCommand("imports.issue")
        public void issue(String show, List<String> holders) {
            for (String holder : holders) {
                try {
                    tickets.issue(show, holder);
                } catch (Refused invalid) {
                    skipped++;
                }
            }
        }

        @ReplicatedQuery
        public int skipped() {
            return skipped;
        }
    }

    /** Unlike the time, this does not depend on the load of the machine. */
    private static long bytesAllocatedBy(Runnable action) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = sumOf(threads.getThreadAllocatedBytes(threads.getAllThreadIds()));
        action.run();
        return sumOf(threads.getThreadAllocatedBytes(threads.getAllThreadIds())) - before;
    }

    private static long sumOf(long[] values) {
        return Arrays.stream(values).sum();
    }

    /** Every second holder is invalid. */
    private static List<String> holders(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> i % 2 == 0 ? "holder " + i : "")
                .toList();
    }

    @Test
    void batchThatFillsANewCollectionIsLinear(CapturedOutput output) {
        withoutFinding(Tickets.class, Imports.class).run(context -> {
            Imports imports = context.getBean(Imports.class);
            imports.issue("watched", holders(1_000));
            assertThat(output).doesNotContain("stopped observing");

            long small = bytesAllocatedBy(() -> imports.issue("small", holders(4_000)));
            long large = bytesAllocatedBy(() -> imports.issue("large", holders(16_000)));

            assertThat(large).isLessThan(4 * small);
            assertThat(imports.skipped()).isEqualTo(10_500);
            assertThat(output).containsOnlyOnce("stopped observing");
        });
    }

    @Test
    void writeThatTheCheckKnowsFailsABatchThatIsNoLongerWatched() {
        context(Tickets.class, Imports.class, Coupons.class, LateCoupon.class).run(context -> {
            LateCoupon late = context.getBean(LateCoupon.class);

            assertThatExceptionOfType(Refused.class).isThrownBy(() -> late.run(holders(4_000)));

            assertThat(context.getBean(Imports.class).skipped()).isZero();
        });
    }

    static class LateCoupon {
        private final Imports imports;
        private final Coupons coupons;

        LateCoupon(Imports imports, Coupons coupons) {
            this.imports = imports;
            this.coupons = coupons;
        }

        @ReplicatedCommand("late.run")
        public boolean run(List<String> holders) {
            imports.issue("show", holders);
            try {
                coupons.redeem("WELCOME", new Order());
                return true;
            } catch (Refused withoutCoupon) {
                return false;
            }
        }
    }
}
