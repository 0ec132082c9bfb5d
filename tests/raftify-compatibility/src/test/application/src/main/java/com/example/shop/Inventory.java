package com.example.shop;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import org.springframework.stereotype.Component;

@Component
class Inventory {

    @ReplicatedState
    private final StoredMap<String, Integer> stock = StoredMap.create();

    @ReplicatedCommand("inventory.add")
    public int add(String sku, int quantity) {
        return stock.merge(sku, quantity, Integer::sum);
    }

    @ReplicatedQuery
    public int available(String sku) {
        return stock.getOrDefault(sku, 0);
    }
}
