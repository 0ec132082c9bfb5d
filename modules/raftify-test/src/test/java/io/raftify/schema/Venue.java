package io.raftify.schema;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** {@link Theatre} after all the changes. */
@Component
@Formerly("theatre")
class Venue {

    record Buyer(String name, @Nullable String email) {}

    record Sale(String buyer, @Formerly("cents") long price) {}

    record Show(String title) {}

    record Fee(BigDecimal amount) {
        Fee {
            amount = amount.setScale(2, RoundingMode.DOWN);
        }
    }

    @ReplicatedState(formerly = "seats")
    private final Map<Integer, String> places = new TreeMap<>();

    @ReplicatedState
    private final Map<Integer, Buyer> buyers = new TreeMap<>();

    @ReplicatedState
    private final Map<Integer, Sale> sales = new TreeMap<>();

    @ReplicatedState
    private final Map<Integer, Show> shows = new TreeMap<>();

    @ReplicatedState
    private final Map<String, Long> visits = new TreeMap<>();

    @ReplicatedState
    private final Map<Integer, Fee> fees = new TreeMap<>();

    @ReplicatedState
    private Transit ride = new Transit();

    @ReplicatedState
    private final Map<Integer, String> refunds = new TreeMap<>();

    @ReplicatedCommand("theatre.sell")
    public void sell(int seat, String buyer) {
        places.put(seat, buyer);
        buyers.put(seat, new Buyer(buyer, null));
        sales.put(seat, new Sale(buyer, 1_500));
        shows.put(seat, new Show("Hamlet"));
        fees.put(seat, new Fee(new BigDecimal("0.75")));
        visits.merge(buyer, 1L, Long::sum);
        ride.price = new Money(250);
    }

    @Deterministic(value = "the test looks at one member", ignore = Deterministic.Kind.LOCAL_READ)
    List<Map<?, ?>> fields() {
        return List.of(places, buyers, sales, shows, fees, visits, refunds, Map.of("ride", ride.price));
    }

    static class Transit {
        private Money price;
    }

    record Money(int cents) {}
}
