package io.raftify.docs.outbox;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The bean of database.md. */
class Tickets {

    enum Status {
        RESERVED,
        PAID,
        EXPIRED
    }

    record Order(long id, long event, Status status) {}

    private static final Duration TIME_TO_PAY = Duration.ofMinutes(15);

    /** How far a restore may take the database back. */
    private static final Duration RETENTION = Duration.ofDays(7);

    @ReplicatedState
    private final Map<Long, Integer> left = new TreeMap<>();

    @ReplicatedState
    private final StoredMap<Long, Order> orders = StoredMap.create();

    @ReplicatedState
    private long lastId;

    @ReplicatedCommand("tickets.order")
    public Optional<Long> order(@IdempotencyKey String request, long event, CommandContext context) {
        if (left.getOrDefault(event, 0) <= 0) {
            return Optional.empty();
        }
        save(new Order(++lastId, event, Status.RESERVED), context);
        return Optional.of(lastId);
    }

    private void save(Order order, CommandContext context) {
        String key = Long.toString(order.id());
        context.schedule("orders.write", key, Duration.ZERO);
        if (order.status() == Status.RESERVED) {
            context.schedule("tickets.expire", key, TIME_TO_PAY);
        } else {
            context.cancel("tickets.expire", key);
        }
        Order before = orders.put(order.id(), order);
        left.merge(order.event(), ticketsOf(before) - ticketsOf(order), Integer::sum);
    }

    private static int ticketsOf(@Nullable Order order) {
        return order == null || order.status() == Status.EXPIRED ? 0 : 1;
    }

    @ReplicatedCommand("tickets.pay")
    public boolean pay(long id, CommandContext context) {
        return end(id, Status.PAID, context);
    }

    @ReplicatedTimer("tickets.expire")
    void expire(String key, CommandContext context) {
        end(Long.parseLong(key), Status.EXPIRED, context);
    }

    /** Returns whether the order now has that status. */
    private boolean end(long id, Status status, CommandContext context) {
        Order order = orders.get(id);
        if (order == null || order.status() != Status.RESERVED) {
            return order != null && order.status() == status;
        }
        save(new Order(id, order.event(), status), context);
        return true;
    }

    @ReplicatedCommand("tickets.written")
    public void written(long id, CommandContext context) {
        context.schedule("tickets.forget", Long.toString(id), RETENTION);
    }

    @ReplicatedTimer("tickets.forget")
    void forget(String key) {
        orders.remove(Long.parseLong(key));
    }

    @ReplicatedCommand("tickets.release")
    public void release(@IdempotencyKey UUID id, long event, int tickets) {
        left.merge(event, tickets, Integer::sum);
    }

    @ReplicatedCommand("tickets.adopt")
    public void adopt(Order row, CommandContext context) {
        boolean isNew = row.id() > lastId;
        boolean hasEnded = row.status() != Status.RESERVED && orders.containsKey(row.id());
        if (isNew || hasEnded) {
            lastId = Math.max(lastId, row.id());
            Status status = row.status() == Status.RESERVED ? Status.EXPIRED : row.status();
            save(new Order(row.id(), row.event(), status), context);
        }
        context.schedule("orders.write", Long.toString(row.id()), Duration.ZERO);
    }

    /** Suits a small map. A large one needs the steps of {@link Prices#backfill}. */
    @ReplicatedCommand("tickets.write-again")
    public void writeAgain(CommandContext context) {
        for (Long id : orders.keySet()) {
            context.schedule("orders.write", id.toString(), Duration.ZERO);
        }
    }

    /** For the test: the time to pay ends early. */
    @ReplicatedCommand("tickets.hurry")
    public void hurry(long id, long millis, CommandContext context) {
        context.schedule("tickets.expire", Long.toString(id), Duration.ofMillis(millis));
    }

    @ReplicatedQuery
    public @Nullable Order find(long id) {
        return orders.get(id);
    }

    @ReplicatedQuery
    public List<Order> all() {
        return List.copyOf(orders.values());
    }

    @ReplicatedQuery
    public int left(long event) {
        return left.getOrDefault(event, 0);
    }
}
