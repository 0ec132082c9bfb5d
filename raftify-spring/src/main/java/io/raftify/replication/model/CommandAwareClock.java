package io.raftify.replication.model;

import io.raftify.annotation.CommandContext;
import io.raftify.node.ClusterClock;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.time.Instant;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/** Returns the command's time inside a command, so that a query that a command calls stays deterministic. */
public final class CommandAwareClock implements ClusterClock {

    private final SingletonSupplier<RaftNode> node;
    private final StateGate gate;

    public CommandAwareClock(ObjectProvider<RaftNode> node, StateGate gate) {
        this.node = SingletonSupplier.of(() -> node.getIfAvailable(() -> {
            throw new ReadUnavailableException(
                    "Cluster time is not available: this application has no member. Check raftify.enabled.");
        }));
        this.gate = gate;
    }

    @Override
    public Instant instant() {
        CommandContext command = gate.context();
        return command != null ? command.time() : node.obtain().clusterTime();
    }
}
