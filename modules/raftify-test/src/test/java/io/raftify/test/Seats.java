package io.raftify.test;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The bean of docs/timers.md and docs/events.md. */
@NullMarked
class Seats {

    record SeatReleased(String seat) {}

    @ReplicatedState
    private final Map<String, Instant> holds = new TreeMap<>();

    @ReplicatedCommand("seats.hold")
    public void hold(String seat, CommandContext context) {
        Duration duration = Duration.ofMinutes(10);
        context.schedule("seats.expire", seat, duration);
        holds.put(seat, context.time().plus(duration));
    }

    @ReplicatedTimer("seats.expire")
    void expire(String seat, CommandContext context) {
        holds.remove(seat);
        context.publish(new SeatReleased(seat));
    }

    @ReplicatedCommand("seats.buy")
    public void buy(String seat, CommandContext context) {
        if (!context.time().isBefore(holds.getOrDefault(seat, Instant.MIN))) {
            throw new IllegalStateException("The hold has expired.");
        }
        context.schedule("mail.receipt", seat, Duration.ZERO);
        context.cancel("seats.expire", seat);
        holds.remove(seat);
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public boolean isHeld(String seat) {
        return holds.containsKey(seat);
    }
}
