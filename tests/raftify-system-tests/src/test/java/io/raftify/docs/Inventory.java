package io.raftify.docs;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.HashMap;
import java.util.Map;
import org.springframework.stereotype.Component;

@Component
class Inventory {

    @ReplicatedState
    private final Map<String, Integer> stock = new HashMap<>();

    @ReplicatedCommand("inventory.add")
    public int add(String sku, int quantity) {
        return stock.merge(sku, quantity, Integer::sum);
    }

    @ReplicatedQuery
    public int available(String sku) {
        return stock.getOrDefault(sku, 0);
    }
}
