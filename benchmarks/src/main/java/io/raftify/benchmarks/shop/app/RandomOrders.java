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
        return order(customer, LINES);
    }

    /** An order of 50 lines with a null field, as a controller receives it: parsed from JSON. */
    public Order nextLarge() {
        Order order = order(customer(), MANY_LINES);
        Order.Address full = order.address();
        Order.Address address = new Order.Address(full.street(), null, full.city(), full.postalCode());
        Order sent = new Order(order.id(), order.customer(), order.created(), order.status(), address, order.lines());
        return JsonMapper.shared().readValue(JsonMapper.shared().writeValueAsBytes(sent), Order.class);
    }

    private Order order(int customer, int lineCount) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        List<Order.Line> lines = new ArrayList<>();
        for (int i = 0; i < lineCount; i++) {
            int item = random.nextInt(size);
            BigDecimal price = BigDecimal.valueOf(199 + item, 2);
            lines.add(new Order.Line(item, "Catalog item " + item, random.nextInt(1, 4), price));
        }
        Order.Address address = new Order.Address(
                customer + " Market Street", "Apartment " + customer % 50, "Springfield", "" + (10_000 + customer));
        // UUID.randomUUID would make the callers wait for one secure generator.
        UUID id = new UUID(random.nextLong(), random.nextLong());
        return new Order(id, customer, Instant.now(), Order.Status.OPEN, address, lines);
    }
}
