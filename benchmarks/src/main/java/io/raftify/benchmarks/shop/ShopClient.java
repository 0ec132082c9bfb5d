package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.shop.app.Order;
import io.raftify.benchmarks.shop.app.RandomOrders;
import io.raftify.benchmarks.shop.app.Shop;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The calls to a shop, so that the same code loads, drives and checks each system. Thread-safe. */
interface ShopClient {

    /** Saves or places the order, as the job does. */
    void write(Job job, Order order);

    void placeAll(List<Order> orders);

    List<Order> page(int customer);

    /** The order that this job has saved last for the customer. */
    Optional<Order> saved(Job job, int customer);

    Map<Integer, Integer> stock();

    Map<Integer, BigDecimal> totals();

    void forEachOrder(Consumer<Order> action);

    /** One call of a job. */
    default void call(Job job, RandomOrders orders) {
        if (job.reads()) {
            int customer = job.nextReader(orders);
            Audit.requireFullPage(customer, page(customer));
        } else {
            write(job, job.hasBestseller() ? orders.nextWithBestseller() : orders.next());
        }
    }

    /** Saves an order for each customer, so that every measured call replaces one. */
    default void loadSaved(Job job, RandomOrders orders) {
        for (int customer = 0; customer < orders.size(); customer++) {
            write(job, orders.of(customer));
        }
    }

    /** Places a page of orders for each customer. The orders of one customer are far apart in time, as in a real shop. */
    default void loadPages(RandomOrders orders) {
        int batchSize = 100;
        int count = orders.size() * Shop.PAGE_SIZE;
        for (int first = 0; first < count; first += batchSize) {
            List<Order> batch = new ArrayList<>();
            for (int number = first; number < Math.min(count, first + batchSize); number++) {
                batch.add(orders.of(number % orders.size()));
            }
            placeAll(batch);
        }
    }
}
