package io.raftify.benchmarks.shop.app;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.benchmarks.harness.Sized;
import io.raftify.replication.StoredMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The latest order that each customer has saved, in both kinds of replicated field. */
public class Drafts implements Sized {

    @ReplicatedState
    private final StoredMap<Integer, Order> stored = StoredMap.create();

    @ReplicatedState
    private final Map<Integer, MutableOrder> inHeap = new HashMap<>();

    @ReplicatedCommand("drafts.save")
    public Order save(Order order) {
        stored.put(order.customer(), order);
        return order;
    }

    @ReplicatedCommand("drafts.save-in-heap")
    public MutableOrder saveInHeap(MutableOrder order) {
        inHeap.put(order.customer, order);
        return order;
    }

    @ReplicatedQuery
    public Optional<Order> find(int customer) {
        return Optional.ofNullable(stored.get(customer));
    }

    @ReplicatedQuery
    public Optional<MutableOrder> findInHeap(int customer) {
        return Optional.ofNullable(inHeap.get(customer));
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return stored.size() + inHeap.size();
    }
}
