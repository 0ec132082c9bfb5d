package io.raftify.test;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A lock that expires after ten minutes. */
@NullMarked
class ExpiringLocks {
    @ReplicatedState
    private final Map<String, Instant> deadlines = new TreeMap<>();

    private final ClusterClock clock;

    ExpiringLocks(ClusterClock clock) {
        this.clock = clock;
    }

    @ReplicatedCommand("locks.acquire")
    public boolean acquire(String name) {
        if (isHeld(name)) {
            return false;
        }
        deadlines.put(name, clock.instant().plus(Duration.ofMinutes(10)));
        return true;
    }

    @ReplicatedQuery
    public boolean isHeld(String name) {
        return clock.instant().isBefore(deadlines.getOrDefault(name, Instant.MIN));
    }

    @ReplicatedCommand("locks.time")
    public Instant time(CommandContext context) {
        return context.time();
    }
}
