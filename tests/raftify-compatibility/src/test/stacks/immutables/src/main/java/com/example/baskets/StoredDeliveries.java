package com.example.baskets;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

@Component
@Profile("stored-defaults")
public class StoredDeliveries {

    @ReplicatedState
    private final StoredMap<String, ImmutableDelivery> deliveries = StoredMap.create();

    @ReplicatedCommand("deliveries.save")
    public void save(String customer, ImmutableDelivery delivery) {
        deliveries.put(customer, delivery);
    }
}
