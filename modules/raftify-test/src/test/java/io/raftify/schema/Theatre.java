package io.raftify.schema;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.math.BigDecimal;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.stereotype.Component;

/** The bean before the changes. */
@Component
class Theatre {

    record Buyer(String name) {}

    record Sale(String buyer, long cents) {}

    record Show(String title, String sponsor) {}

    record Fee(BigDecimal amount) {}

    @ReplicatedState
    private final Map<Integer, String> seats = new TreeMap<>();

    @ReplicatedState
    private final Map<Integer, Buyer> buyers = new TreeMap<>();

    @ReplicatedState
    private final Map<Integer, Sale> sales = new TreeMap<>();

    @ReplicatedState
    private final Map<Integer, Show> shows = new TreeMap<>();

    @ReplicatedState
    private final Map<String, Integer> visits = new TreeMap<>();

    @ReplicatedState
    private final Map<Integer, Fee> fees = new TreeMap<>();

    @ReplicatedState
    private Transit ride = new Transit();

    @ReplicatedState
    private final StoredMap<Integer, String> holds = StoredMap.create();

    @ReplicatedCommand("theatre.hold")
    public void hold(int seat, String buyer) {
        holds.put(seat, buyer);
    }

    @ReplicatedCommand("theatre.sell")
    public void sell(int seat, String buyer) {
        seats.put(seat, buyer);
        buyers.put(seat, new Buyer(buyer));
        sales.put(seat, new Sale(buyer, 1_500));
        shows.put(seat, new Show("Hamlet", "Acme"));
        fees.put(seat, new Fee(new BigDecimal("0.75")));
        visits.merge(buyer, 1, Integer::sum);
        ride.price = 250;
    }

    @Deterministic(value = "the test looks at one member", ignore = Deterministic.Kind.LOCAL_READ)
    Integer fare() {
        return ride.price;
    }

    static class Transit {
        private Integer price;
    }
}
