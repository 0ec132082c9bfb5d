package io.raftify.benchmarks.shop.app;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.benchmarks.harness.Sized;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Import;

/** The stock of each item, the total of each customer, and all orders. */
@Import(Confirmations.class)
public class Shop implements Sized {

    public static final String EXPIRE = "shop.expire";
    public static final String CONFIRM = "shop.confirm";

    /** No run sells that many of an item. */
    public static final int INITIAL_STOCK = 1_000_000_000;

    public static final int PAGE_SIZE = 20;

    private static final Duration PAYMENT_PERIOD = Duration.ofDays(1);

    public record Receipt(UUID order, BigDecimal amount, BigDecimal customerTotal) {}

    record CheckedOut(UUID order, int customer) {}

    record ByCustomer(int customer) {}

    @ReplicatedState
    private final StoredMap<Integer, Integer> stock = StoredMap.create();

    @ReplicatedState
    private final StoredMap<Integer, BigDecimal> totals = StoredMap.create();

    @ReplicatedState
    private final StoredMap<UUID, Order> orders = StoredMap.create();

    private final StoredIndex<ByCustomer, UUID, Order> byCustomer = orders.index(ByCustomer.class);

    /** Adds the items and the customers with the numbers from {@code from} to before {@code to}. */
    @ReplicatedCommand("shop.open")
    public void open(long from, long to) {
        for (int number = (int) from; number < to; number++) {
            stock.putIfAbsent(number, INITIAL_STOCK);
            totals.putIfAbsent(number, BigDecimal.ZERO);
        }
    }

    @ReplicatedCommand(value = "shop.place", atomic = true)
    public Receipt place(@IdempotencyKey UUID key, Order order) {
        return book(order);
    }

    @ReplicatedCommand(value = "shop.place-async", atomic = true)
    public CompletableFuture<Receipt> placeAsync(@IdempotencyKey UUID key, Order order) {
        return CompletableFuture.completedFuture(book(order));
    }

    @ReplicatedCommand(value = "shop.place-all", atomic = true)
    public void placeAll(List<Order> batch) {
        for (Order order : batch) {
            book(order);
        }
    }

    @ReplicatedCommand(value = "shop.checkout", atomic = true)
    public Receipt checkout(@IdempotencyKey UUID key, Order order, @Nullable CommandContext context) {
        Objects.requireNonNull(context);
        context.schedule(EXPIRE, order.id().toString(), PAYMENT_PERIOD);
        context.schedule(CONFIRM, order.id().toString(), Duration.ZERO);
        Receipt receipt = book(order);
        context.publish(new CheckedOut(order.id(), order.customer()));
        return receipt;
    }

    private Receipt book(Order order) {
        if (orders.containsKey(order.id())) {
            throw new IllegalArgumentException("Order " + order.id() + " was already placed.");
        }
        for (Order.Line line : order.lines()) {
            int available = stock.getOrDefault(line.item(), 0);
            if (available < line.quantity()) {
                throw new IllegalArgumentException("Only " + available + " of item " + line.item() + " are left.");
            }
            stock.put(line.item(), available - line.quantity());
        }
        BigDecimal amount = order.amount();
        BigDecimal total =
                totals.getOrDefault(order.customer(), BigDecimal.ZERO).add(amount);
        totals.put(order.customer(), total);
        orders.put(order.id(), order);
        return new Receipt(order.id(), amount, total);
    }

    @ReplicatedTimer(EXPIRE)
    void expire(String id) {
        orders.computeIfPresent(UUID.fromString(id), (key, order) -> order.expired());
    }

    @ReplicatedQuery
    public Optional<Order> order(UUID id) {
        return Optional.ofNullable(orders.get(id));
    }

    @ReplicatedQuery
    public List<Order> page(int customer) {
        return byCustomer
                .get(new ByCustomer(customer))
                .map(Map.Entry::getValue)
                .limit(PAGE_SIZE)
                .toList();
    }

    /** The next orders by id, or the first ones if {@code last} is null. */
    @ReplicatedQuery
    public List<Order> ordersAfter(@Nullable UUID last, int limit) {
        Map<UUID, Order> rest = last == null ? orders : orders.tailMap(last, false);
        return rest.values().stream().limit(limit).toList();
    }

    @ReplicatedQuery
    public Map<Integer, Integer> stock() {
        return new TreeMap<>(stock);
    }

    @ReplicatedQuery
    public Map<Integer, BigDecimal> totals() {
        return new TreeMap<>(totals);
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return orders.size();
    }
}
