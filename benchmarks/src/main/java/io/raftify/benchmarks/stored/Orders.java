package io.raftify.benchmarks.stored;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.benchmarks.harness.Sized;
import io.raftify.replication.BulkChange;
import io.raftify.replication.BulkProgress;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** A stored map with the keys from 0 upward. The subclasses are later versions of the same bean, which add indexes. */
@Component("orders")
class Orders implements Sized {

    /**
     * About 100 bytes when serialized.
     *
     * @param reference unique, and unrelated to the order of the map's keys
     * @param customer one of 100,000, likewise unrelated
     * @param placed ascends with each write
     */
    record Order(long reference, int customer, long placed, long cents, String note) {

        private static final String NOTE = "x".repeat(40);

        /** Different serial numbers differ in every indexed component, but for chance. */
        static Order of(long serial) {
            long reference = scramble(serial);
            return new Order(reference, Math.floorMod(reference, 100_000), serial, 1, NOTE);
        }

        Order plusCent() {
            return new Order(reference, customer, placed, cents + 1, note);
        }
    }

    record ByReference(long reference) {}

    record ByCustomer(int customer) {}

    record ByPlaced(long placed) {}

    @ReplicatedState
    final StoredMap<Long, Order> orders = StoredMap.create();

    @ReplicatedState
    private BulkChange<Long> rewrite = new BulkChange<>();

    /** A one-to-one mapping that scatters neighboring numbers. */
    static long scramble(long number) {
        long mixed = number * 0x9E37_79B9_7F4A_7C15L;
        return (mixed ^ (mixed >>> 32)) * 0x9E37_79B9_7F4A_7C15L;
    }

    @ReplicatedCommand("orders.fill")
    public void fill(long from, long to) {
        for (long id = from; id < to; id++) {
            orders.put(id, Order.of(id));
        }
    }

    @ReplicatedCommand("orders.put")
    public void put(long id, Order order) {
        orders.put(id, order);
    }

    /** Adds a cent to each order below a key. */
    @ReplicatedCommand("orders.start-rewrite")
    public void startRewrite(long end, @Nullable CommandContext context) {
        rewrite.start("add a cent");
        Objects.requireNonNull(context).schedule("orders.rewrite", Long.toString(end), Duration.ZERO);
    }

    @ReplicatedTimer("orders.rewrite")
    void rewriteStep(String end, CommandContext context) {
        if (rewrite.replaceAll(orders.headMap(Long.valueOf(end), false), (id, order) -> order.plusCent())) {
            context.schedule("orders.rewrite", end, Duration.ZERO);
        }
    }

    @ReplicatedQuery
    public BulkProgress rewriteProgress() {
        return rewrite.progress();
    }

    /** Removes the first entries of a range that has entries on both sides, and returns how many. */
    @ReplicatedCommand("orders.drain")
    public int drain(long end, int most) {
        int removed = 0;
        while (removed < most && orders.subMap(1L, true, end, false).pollFirstEntry() != null) {
            removed++;
        }
        return removed;
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return orders.size();
    }

    /** The sum of the cents of the orders below a key. Each loaded order has one cent. */
    @ReplicatedQuery(snapshot = true)
    public long cents(long end) {
        long cents = 0;
        for (Order order : orders.headMap(end, false).values()) {
            cents += order.cents();
        }
        return cents;
    }

    /** Reads orders with uniformly distributed keys, and returns the sum of their serial numbers. */
    @ReplicatedQuery
    public long getMany(long seed, int count, int entries) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += Objects.requireNonNull(orders.get(pick(seed + i, entries))).placed();
        }
        return sum;
    }

    static long pick(long seed, int entries) {
        return (scramble(seed) >>> 1) % entries;
    }
}
