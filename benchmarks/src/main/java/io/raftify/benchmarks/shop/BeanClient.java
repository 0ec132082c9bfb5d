package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.Sized;
import io.raftify.benchmarks.shop.app.Drafts;
import io.raftify.benchmarks.shop.app.MutableOrder;
import io.raftify.benchmarks.shop.app.Order;
import io.raftify.benchmarks.shop.app.Shop;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Calls a member's bean, which is either {@link Shop} or {@link Drafts}, in that member's process. */
final class BeanClient implements ShopClient {

    private static final int ORDERS_PER_QUERY = 500;

    private final Sized bean;

    BeanClient(Host host) {
        bean = host.bean(Sized.class);
    }

    private Shop shop() {
        return (Shop) bean;
    }

    private Drafts drafts() {
        return (Drafts) bean;
    }

    @Override
    public void write(Job job, Order order) {
        switch (job) {
            case SAVE -> drafts().save(order);
            case SAVE_IN_HEAP -> drafts().saveInHeap(MutableOrder.of(order));
            case PLACE, BESTSELLER -> shop().place(order.id(), order);
            case CHECKOUT -> shop().checkout(order.id(), order, null);
            default -> throw new IllegalArgumentException("The bean has no command for " + job + ".");
        }
    }

    @Override
    public void placeAll(List<Order> orders) {
        shop().placeAll(orders);
    }

    @Override
    public List<Order> page(int customer) {
        return shop().page(customer);
    }

    @Override
    public Optional<Order> saved(Job job, int customer) {
        return job == Job.SAVE_IN_HEAP
                ? drafts().findInHeap(customer).map(MutableOrder::toRecord)
                : drafts().find(customer);
    }

    @Override
    public Map<Integer, Integer> stock() {
        return shop().stock();
    }

    @Override
    public Map<Integer, BigDecimal> totals() {
        return shop().totals();
    }

    @Override
    public void forEachOrder(Consumer<Order> action) {
        List<Order> batch = shop().ordersAfter(null, ORDERS_PER_QUERY);
        while (!batch.isEmpty()) {
            batch.forEach(action);
            batch = shop().ordersAfter(batch.get(batch.size() - 1).id(), ORDERS_PER_QUERY);
        }
    }
}
