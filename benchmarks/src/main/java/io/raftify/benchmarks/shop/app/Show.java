package io.raftify.benchmarks.shop.app;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.benchmarks.harness.Sized;
import io.raftify.replication.StoredMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** One show, of which each buyer gets one ticket. */
public class Show implements Sized {

    /** No run sells that many. */
    public static final int TICKETS = 1_000_000_000;

    @ReplicatedState
    private int left = TICKETS;

    @ReplicatedState
    private final StoredMap<UUID, Integer> tickets = StoredMap.create();

    /** Unlike {@link UUID#randomUUID}, this takes no lock that all callers share. */
    public static UUID newBuyer() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new UUID(random.nextLong(), random.nextLong());
    }

    /** Returns false if the show is sold out, or if the buyer already has a ticket. */
    @ReplicatedCommand("show.buy")
    public boolean buy(UUID buyer) {
        if (left == 0 || tickets.putIfAbsent(buyer, left) != null) {
            return false;
        }
        left--;
        return true;
    }

    @ReplicatedQuery
    public boolean hasTicket(UUID buyer) {
        return tickets.containsKey(buyer);
    }

    @ReplicatedQuery
    public int left() {
        return left;
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return tickets.size();
    }
}
