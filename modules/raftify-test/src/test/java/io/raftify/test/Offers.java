package io.raftify.test;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The bean of docs/time.md. */
@NullMarked
class Offers {
    @ReplicatedState
    private final Map<String, Instant> deadlines = new TreeMap<>();

    private final ClusterClock clock;

    Offers(ClusterClock clock) {
        this.clock = clock;
    }

    @ReplicatedCommand("offers.open")
    public void open(String offer) {
        deadlines.put(offer, clock.instant().plus(Duration.ofMinutes(10)));
    }

    @ReplicatedQuery
    public boolean isOpen(String offer) {
        return clock.instant().isBefore(deadlines.getOrDefault(offer, Instant.MIN));
    }
}
