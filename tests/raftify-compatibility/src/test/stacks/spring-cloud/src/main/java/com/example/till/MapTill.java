package com.example.till;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.List;
import java.util.Map;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Keeps values of the configuration properties. A refresh can change only the map. */
@Component
@Profile("map")
public class MapTill implements Till {

    private final Map<String, Integer> rates;
    private final Integer discount;
    private final List<String> freeItems;

    @ReplicatedState
    private int total;

    MapTill(Rates properties) {
        this.rates = properties.getRates();
        this.discount = properties.getDiscount();
        this.freeItems = properties.getFreeItems();
    }

    @Override
    @ReplicatedCommand("till.charge")
    public int charge() {
        total += freeItems.contains("pen") ? 0 : rates.get("pen") - discount;
        return total;
    }

    @Override
    @ReplicatedQuery
    public int total() {
        return total;
    }
}
