package com.example.values;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftify.node.CallKey;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.Role;
import io.raftify.node.StateMachine;
import io.raftify.node.StorageStatus;
import io.raftify.testnode.LoneNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A leader without a log, which has each command applied on its caller's thread. Indexes, ids and times are the same in every run. */
final class DirectNode extends LoneNode {

    private static final long TERM = 1;
    private static final long TIME = 1_700_000_000_000L;

    private final int formatLevel;
    private final BiFunction<CommittedCommand, @Nullable CallKey, byte[]> apply;
    private final List<Map.Entry<String, Supplier<@Nullable String>>> warnings = new ArrayList<>();
    private volatile long index;
    private Supplier<StateMachine> stateMachine = () -> {
        throw unsupported();
    };

    DirectNode(int formatLevel, BiFunction<CommittedCommand, @Nullable CallKey, byte[]> apply) {
        this.formatLevel = formatLevel;
        this.apply = apply;
    }

    void use(Supplier<StateMachine> ofLeader) {
        stateMachine = ofLeader;
    }

    @Override
    public StateMachine stateMachine() {
        return stateMachine.get();
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command, @Nullable CallKey key, Duration timeout) {
        long next = index + 1;
        index = next;
        return completedFuture(
                apply.apply(new CommittedCommand(next, TERM, TIME, "entry-" + next, Replica.NODE_ID, command), key));
    }

    @Override
    public int formatLevel() {
        return formatLevel;
    }

    @Override
    public void addWarning(String name, Supplier<@Nullable String> message) {
        warnings.add(Map.entry(name, message));
    }

    @Override
    public Map<String, String> warnings() {
        Map<String, String> active = new TreeMap<>();
        for (Map.Entry<String, Supplier<@Nullable String>> warning : warnings) {
            String message = warning.getValue().get();
            if (message != null) {
                active.merge(warning.getKey(), message, (earlier, later) -> earlier + " " + later);
            }
        }
        return active;
    }

    @Override
    public NodeStatus status() {
        StorageStatus storage = new StorageStatus("memory", "none", null, 1, 0, null);
        String id = Replica.NODE_ID;
        return new NodeStatus(
                id,
                "values",
                Role.LEADER,
                TERM,
                id,
                1,
                index,
                index,
                index,
                0,
                0,
                null,
                1,
                true,
                List.of(),
                storage,
                null,
                null);
    }

    @Override
    public CompletableFuture<Long> readIndex(Duration timeout) {
        return completedFuture(index);
    }

    @Override
    public CompletableFuture<Long> awaitApplied(long awaited, Duration timeout) {
        return completedFuture(index);
    }

    @Override
    public long applyingIndex() {
        return index;
    }

    @Override
    public void start() {}

    @Override
    public void close() {}

    @Override
    public void addListener(RaftNodeListener listener) {}

    @Override
    public void announce(String part, byte[] content) {}

    @Override
    public byte @Nullable [] announced(String nodeId, String part) {
        return null;
    }

    @Override
    public CompletableFuture<byte[]> resolve(String commandId, Duration timeout) {
        throw unsupported();
    }

    @Override
    public CompletableFuture<Long> snapshot() {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("This node only applies commands.");
    }
}
