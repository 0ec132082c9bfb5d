package io.raftify.compatibility;

import static java.util.Objects.requireNonNull;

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
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Schedules the timers and effects in the recorded data of format level 2. Keep its names, types and behavior unchanged. */
class Orders {

    /** How often the order was placed and its timer fired, and the distinct ids that its effect had. */
    record Order(int placed, int expired, List<String> deliveryIds) {
        Order {
            deliveryIds = List.copyOf(deliveryIds);
        }
    }

    @ReplicatedState
    private final StoredMap<String, Order> orders = StoredMap.create();

    /** The number of fencing tokens that were not greater than all earlier ones when they were granted. */
    @ReplicatedState
    private int staleTokens;

    @ReplicatedState
    private long highestToken;

    @ReplicatedCommand("orders.place")
    public void place(@IdempotencyKey String id, String key, Duration expiry, @Nullable CommandContext context) {
        requireNonNull(context).schedule("orders.expire", key, expiry);
        context.schedule("orders.deliver", key, Duration.ZERO);
        Order old = orders.getOrDefault(key, new Order(0, 0, List.of()));
        orders.put(key, new Order(old.placed() + 1, old.expired(), old.deliveryIds()));
    }

    @ReplicatedTimer("orders.expire")
    void expire(String key, CommandContext context) {
        Order old = requireNonNull(orders.get(key));
        orders.put(key, new Order(old.placed(), old.expired() + 1, old.deliveryIds()));
    }

    @ReplicatedCommand("orders.delivered")
    public void delivered(String key, String id) {
        Order old = requireNonNull(orders.get(key));
        List<String> ids = Stream.concat(old.deliveryIds().stream(), Stream.of(id))
                .distinct()
                .toList();
        orders.put(key, new Order(old.placed(), old.expired(), ids));
    }

    @ReplicatedCommand("orders.cancel")
    public boolean cancelExpiry(String key, @Nullable CommandContext context) {
        return requireNonNull(context).cancel("orders.expire", key);
    }

    /** Notes a token, given the highest one that its holder saw before it asked for the lock. */
    @ReplicatedCommand("orders.fence")
    public void fence(long token, long seenBefore) {
        if (token <= seenBefore) {
            staleTokens++;
        }
        highestToken = Math.max(highestToken, token);
    }

    @ReplicatedQuery
    public long highestToken() {
        return highestToken;
    }

    @ReplicatedQuery
    public int staleTokens() {
        return staleTokens;
    }

    @ReplicatedQuery
    public Map<String, Order> all() {
        return new TreeMap<>(orders);
    }
}
