package com.example.baskets;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import org.springframework.stereotype.Component;

@Component
public class Baskets {

    @ReplicatedState
    private final StoredMap<String, ImmutableBasket> baskets = StoredMap.create();

    @ReplicatedCommand("baskets.save")
    public void save(String customer, ImmutableBasket basket) {
        baskets.put(customer, basket);
    }

    @ReplicatedQuery
    public String describe(String customer) {
        return String.valueOf(baskets.get(customer));
    }
}
