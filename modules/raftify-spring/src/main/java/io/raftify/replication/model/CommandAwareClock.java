package io.raftify.replication.model;

import io.raftify.annotation.CommandContext;
import io.raftify.node.ClusterClock;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.time.Instant;
import java.time.InstantSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/** Returns the command's time inside a command, so that a query that a command calls stays deterministic. */
public final class CommandAwareClock implements ClusterClock {

    private final InstantSource outside;
    private final StateGate gate;

    public CommandAwareClock(ObjectProvider<RaftNode> node, StateGate gate) {
        this(of(node), gate);
    }

    /** @param outside the time outside of commands */
    public CommandAwareClock(InstantSource outside, StateGate gate) {
        this.outside = outside;
        this.gate = gate;
    }

    private static InstantSource of(ObjectProvider<RaftNode> node) {
        SingletonSupplier<RaftNode> member = SingletonSupplier.of(() -> node.getIfAvailable(() -> {
            throw new ReadUnavailableException(
                    "Cluster time is not available: this application has no member. Check raftify.enabled.");
        }));
        return () -> member.obtain().clusterTime();
    }

    @Override
    public Instant instant() {
        CommandContext command = gate.context();
        return command != null ? command.time() : outside.instant();
    }
}
