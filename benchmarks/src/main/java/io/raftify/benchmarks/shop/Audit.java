package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Timing;
import io.raftify.benchmarks.shop.app.Order;
import io.raftify.benchmarks.shop.app.RandomOrders;
import io.raftify.benchmarks.shop.app.Shop;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checks a system's data against what its callers have done. A difference throws {@link IllegalStateException}.
 *
 * @param acknowledged the orders that were placed
 * @param unknown the failed calls, each of which may have placed an order
 */
record Audit(RandomOrders orders, List<Job> jobs, long acknowledged, long unknown) implements Serializable {

    /** That of a system which has just been loaded for these jobs. */
    static Audit afterLoading(RandomOrders orders, List<Job> jobs) {
        long loaded = jobs.stream().anyMatch(Job::reads) ? (long) orders.size() * Shop.PAGE_SIZE : 0;
        return new Audit(orders, jobs, loaded, 0);
    }

    Audit plus(Job job, Measurement round) {
        return job.places()
                ? new Audit(orders, jobs, acknowledged + round.operations(), unknown + round.failures())
                : this;
    }

    Audit plus(ArrivalCounts counts) {
        return new Audit(orders, jobs, acknowledged + counts.succeeded(), unknown + counts.unknown());
    }

    void check(ShopClient client) {
        for (Job job : jobs) {
            if (job.saves()) {
                checkSaved(client, job);
            }
        }
        if (!jobs.stream().allMatch(Job::saves)) {
            checkBooks(client);
        }
        if (jobs.stream().anyMatch(Job::reads)) {
            for (int customer = 0; customer < orders.size(); customer++) {
                requireFullPage(customer, client.page(customer));
            }
        }
    }

    /** Callers race for a customer, so only a further save shows that the last one wins. */
    private void checkSaved(ShopClient client, Job job) {
        for (int customer = 0; customer < orders.size(); customer++) {
            int owner = client.saved(job, customer).map(Order::customer).orElse(-1);
            Timing.requireEqual("The customer of a saved order", customer, owner);
        }
        Order last = orders.next();
        client.write(job, last);
        Order found = client.saved(job, last.customer()).orElse(null);
        if (!last.equals(found)) {
            throw new IllegalStateException(last + " was saved, but " + found + " was read back.");
        }
    }

    /** The orders must explain the stock of every item, and the total of every customer. */
    private void checkBooks(ShopClient client) {
        AtomicLong count = new AtomicLong();
        Map<Integer, Long> sold = new HashMap<>();
        Map<Integer, BigDecimal> spent = new HashMap<>();
        client.forEachOrder(order -> {
            count.incrementAndGet();
            spent.merge(order.customer(), order.amount(), BigDecimal::add);
            order.lines().forEach(line -> sold.merge(line.item(), (long) line.quantity(), Long::sum));
        });
        if (count.get() < acknowledged || count.get() > acknowledged + unknown) {
            throw new IllegalStateException("There are %,d orders instead of %,d to %,d."
                    .formatted(count.get(), acknowledged, acknowledged + unknown));
        }

        Map<Integer, Integer> stock = client.stock();
        Timing.requireEqual("The number of items", orders.size(), stock.size());
        stock.forEach((item, left) -> Timing.requireEqual(
                "The stock of item " + item, Shop.INITIAL_STOCK - sold.getOrDefault(item, 0L), left));

        Map<Integer, BigDecimal> totals = client.totals();
        Timing.requireEqual("The number of customers", orders.size(), totals.size());
        totals.forEach((customer, total) -> {
            BigDecimal expected = spent.getOrDefault(customer, BigDecimal.ZERO);
            if (total.compareTo(expected) != 0) {
                throw new IllegalStateException(
                        "The total of customer %d is %s instead of %s.".formatted(customer, total, expected));
            }
        });
    }

    static void requireFullPage(int customer, List<Order> page) {
        Timing.requireEqual("The size of a page", Shop.PAGE_SIZE, page.size());
        for (Order order : page) {
            Timing.requireEqual("The customer of an order on a page", customer, order.customer());
        }
    }
}
