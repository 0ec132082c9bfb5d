package io.raftify.compatibility;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** One map in two versions: without an index, and with one. */
final class Tickets {

    static final int COUNT = 500;
    static final int BUYERS = 7;

    private Tickets() {}

    record Ticket(String buyer) {}

    record ByBuyer(String buyer) {}

    @Component("office")
    static class Office {

        @ReplicatedState
        final StoredMap<Integer, Ticket> tickets = StoredMap.create();

        /** Gives every ticket another buyer than the previous round. */
        @ReplicatedCommand("tickets.sell")
        public int sell(int round) {
            IntStream.range(0, COUNT).forEach(id -> tickets.put(id, new Ticket("buyer" + (id + round) % BUYERS)));
            return round;
        }

        @ReplicatedQuery
        public List<Integer> of(String buyer) {
            return tickets.entrySet().stream()
                    .filter(entry -> entry.getValue().buyer().equals(buyer))
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }

    @Component("office")
    static class IndexedOffice extends Office {

        private final StoredIndex<ByBuyer, Integer, Ticket> byBuyer = tickets.index(ByBuyer.class);

        @Override
        @ReplicatedQuery
        public List<Integer> of(String buyer) {
            return byBuyer.get(new ByBuyer(buyer)).map(Map.Entry::getKey).toList();
        }
    }

    @RestController
    static class Routes {

        private final Office office;

        Routes(Office office) {
            this.office = office;
        }

        @PostMapping("/tickets/{round}")
        int sell(@PathVariable int round) {
            return office.sell(round);
        }

        @GetMapping("/tickets/{buyer}")
        List<Integer> of(@PathVariable String buyer) {
            return office.of(buyer);
        }
    }
}
