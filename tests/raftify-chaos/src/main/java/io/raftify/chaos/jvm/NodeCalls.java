package io.raftify.chaos.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftify.chaos.history.Action;
import io.raftify.chaos.round.ObjectStore;
import io.raftify.chaos.round.Reply;
import io.raftify.chaos.round.WatchedCall;
import io.raftify.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Calls of the workload on one member. */
final class NodeCalls {

    private final RaftNode node;
    private final ObjectStore objects;

    NodeCalls(RaftNode node, ObjectStore objects) {
        this.node = node;
        this.objects = objects;
    }

    CompletableFuture<Reply> call(long id, Action action, Duration deadline) {
        return WatchedCall.begin(node.status().nodeId(), action, deadline, () -> switch (action.verb()) {
            case READ -> node.readIndex(deadline).thenApply(index -> objects.read(action));
            case LEASE_READ -> node.leaseReadIndex(deadline).thenApply(index -> objects.read(action));
            default ->
                node.propose(ObjectStore.command(id, action), deadline).thenApply(bytes -> new String(bytes, UTF_8));
        });
    }
}
