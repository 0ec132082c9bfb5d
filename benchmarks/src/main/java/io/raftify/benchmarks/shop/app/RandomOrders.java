package io.raftify.benchmarks.shop.app;

import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import tools.jackson.databind.json.JsonMapper;

/**
 * Makes new orders. Thread-safe.
 *
 * @param size the number of items, and of customers
 */
public record RandomOrders(int size) implements Serializable {

    public static final int FULL_SIZE = 10_000;

    private static final int LINES = 5;
    private static final int MANY_LINES = 50;

    public int customer() {
        return ThreadLocalRandom.current().nextInt(size);
    }

    public Order next() {
        return of(customer());
    }

    /** An order of five lines. */
    public Order of(int customer) {
        return order(customer, lines(LINES));
    }

    /** An order of five lines, one of which is the bestseller. That item has the highest number, so PostgreSQL locks it last. */
    public Order nextWithBestseller() {
        List<Order.Line> lines = lines(LINES - 1);
        lines.add(line(size - 1));
        return order(customer(), lines);
    }

    /** An order of 50 lines with a null field, as a controller receives it: parsed from JSON. */
    public Order nextLarge() {
        Order order = order(customer(), lines(MANY_LINES));
        Order.Address full = order.address();
        Order.Address address = new Order.Address(full.street(), null, full.city(), full.postalCode());
        Order sent = new Order(order.id(), order.customer(), order.created(), order.status(), address, order.lines());
        return JsonMapper.shared().readValue(JsonMapper.shared().writeValueAsBytes(sent), Order.class);
    }

    private List<Order.Line> lines(int count) {
        List<Order.Line> lines = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            lines.add(line(ThreadLocalRandom.current().nextInt(size)));
        }
        return lines;
    }

    private static Order.Line line(int item) {
        BigDecimal price = BigDecimal.valueOf(199 + item, 2);
        return new Order.Line(
                item, "Catalog item " + item, ThreadLocalRandom.current().nextInt(1, 4), price);
    }

    private static Order order(int customer, List<Order.Line> lines) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Order.Address address = new Order.Address(
                customer + " Market Street", "Apartment " + customer % 50, "Springfield", "" + (10_000 + customer));
        // UUID.randomUUID would make the callers wait for one secure generator.
        UUID id = new UUID(random.nextLong(), random.nextLong());
        return new Order(id, customer, Instant.now(), Order.Status.OPEN, address, lines);
    }
}
