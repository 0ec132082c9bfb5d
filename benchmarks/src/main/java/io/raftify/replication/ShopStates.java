package io.raftify.replication;

import io.raftify.benchmarks.harness.Timing;
import io.raftify.benchmarks.shop.ThreadAllocation;
import io.raftify.benchmarks.shop.app.Order;
import io.raftify.benchmarks.shop.app.Shop;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.Blackhole;

/** The JMH states of the shop in {@link SpringLayerBenchmark}. Making orders and merging rows are not measured. */
public final class ShopStates {

    /** The operations of one invocation. */
    static final int BATCH = 100;

    private ShopStates() {}

    /** Log entries with new orders. */
    @State(Scope.Benchmark)
    @SuppressWarnings("NullAway.Init") // JMH calls the set-up methods before all others
    public static class Entries {

        @Param
        public ShopCommand command;

        private final byte[][] answers = new byte[BATCH][];
        private ImmediateShop member;
        private List<byte[]> entries;

        @Setup
        public void start() throws IOException {
            member = new ImmediateShop(command.component());
            // Recorded calls need an answer of the right type.
            member.prepare(command, 1).forEach(Runnable::run);
        }

        @Setup(Level.Invocation)
        public void record() throws IOException {
            member.mergeIfDue();
            List<Runnable> calls = member.prepare(command, BATCH);
            entries = member.node().record(member.node().lastAnswer(), () -> calls.forEach(Runnable::run));
        }

        void applyAll() {
            ImmediateNode node = member.node();
            ThreadAllocation.measure(BATCH, i -> answers[i] = node.apply(entries.get(i)));
        }

        @TearDown(Level.Invocation)
        public void check() throws IOException {
            for (byte[] answer : answers) {
                ImmediateShop.requireSuccess(answer);
            }
        }

        @TearDown
        public void stop() {
            member.close();
        }
    }

    /** Calls with new orders. */
    @State(Scope.Benchmark)
    @SuppressWarnings("NullAway.Init") // JMH calls the set-up methods before all others
    public static class Calls {

        @Param
        public ShopCommand command;

        private ImmediateShop member;
        private List<Runnable> calls;

        @Setup
        public void start() throws IOException {
            member = new ImmediateShop(command.component());
        }

        @Setup(Level.Invocation)
        public void prepare() throws IOException {
            member.mergeIfDue();
            calls = member.prepare(command, BATCH);
        }

        void callAll() {
            ThreadAllocation.measure(BATCH, i -> calls.get(i).run());
        }

        @TearDown
        public void stop() {
            member.close();
        }
    }

    /** A full page of orders for every customer, in the table file. */
    @State(Scope.Benchmark)
    @SuppressWarnings("NullAway.Init") // JMH calls the set-up method before all others
    public static class Pages {

        /** How many of the customers are read. */
        @Param({"100", "10000"})
        public int customers;

        private ImmediateShop member;
        private Shop shop;

        @Setup
        public void start() throws IOException {
            member = new ImmediateShop(Shop.class);
            shop = member.shop();
            for (int i = 0; i < ImmediateShop.ORDERS.size(); i++) {
                int customer = i;
                List<Order> page = IntStream.range(0, Shop.PAGE_SIZE)
                        .mapToObj(position -> ImmediateShop.ORDERS.of(customer))
                        .toList();
                shop.placeAll(page);
                member.mergeIfDue();
            }
            member.merge();
        }

        void readAll(Blackhole results) {
            ThreadAllocation.measure(BATCH, i -> {
                List<Order> page = shop.page(ThreadLocalRandom.current().nextInt(customers));
                Timing.requireEqual("The size of a page", Shop.PAGE_SIZE, page.size());
                results.consume(page);
            });
        }

        @TearDown
        public void stop() {
            member.close();
        }
    }
}
