package io.raftify.testnode;

import io.raftify.member.common.FormatLevel;
import io.raftify.node.CallKey;
import io.raftify.node.CommittedCommand;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.NodeStatus;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNodeListener;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.Role;
import io.raftify.node.StateMachine;
import io.raftify.node.StorageStatus;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies what is proposed at once, on a thread of its own like a real member. Keeps the log, so that a second state
 * machine can be driven by it. A test may replace what it says of itself, and let proposals fail or wait.
 */
public final class SingleMemberNode extends LoneNode {

    private final String nodeId;
    private final StateMachine stateMachine;
    private final List<CommittedCommand> entries = new ArrayList<>();
    private final Map<String, byte[]> results = new ConcurrentHashMap<>();
    private final Map<ByteBuffer, Keyed> keyed = new ConcurrentHashMap<>();
    private final ExecutorService applyThread =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "test-apply"));

    private final Map<String, byte[]> announced = new ConcurrentHashMap<>();
    private final List<RaftNodeListener> listeners = new CopyOnWriteArrayList<>();
    private final List<Map.Entry<String, Supplier<@Nullable String>>> warnings = new CopyOnWriteArrayList<>();
    private volatile int formatLevel = FormatLevel.HIGHEST;
    private volatile boolean running;
    private volatile long applied;
    private volatile @Nullable String failure;
    private volatile UnaryOperator<NodeStatus> seenAs = UnaryOperator.identity();
    private volatile @Nullable CompletableFuture<byte[]> answer;
    private volatile @Nullable CompletableFuture<Long> readAnswer;
    private final AtomicInteger answersToLose = new AtomicInteger();

    public SingleMemberNode(String nodeId, StateMachine stateMachine) {
        this.nodeId = nodeId;
        this.stateMachine = stateMachine;
    }

    @Override
    public void addWarning(String name, Supplier<@Nullable String> message) {
        warnings.add(Map.entry(name, message));
    }

    @Override
    public Map<String, String> warnings() {
        Map<String, String> current = new TreeMap<>();
        warnings.forEach(source -> Optional.ofNullable(source.getValue().get())
                .ifPresent(message -> current.merge(source.getKey(), message, (first, next) -> first + " " + next)));
        return current;
    }

    public void setFormatLevel(int level) {
        formatLevel = level;
    }

    @Override
    public StateMachine stateMachine() {
        return stateMachine;
    }

    @Override
    public int formatLevel() {
        return formatLevel;
    }

    /** From now on, changes what {@link #status()} says. */
    public void seenAs(UnaryOperator<NodeStatus> view) {
        this.seenAs = view;
    }

    /** From now on, proposals are not applied but answered by this; null undoes it. */
    public void answerWith(@Nullable CompletableFuture<byte[]> answer) {
        this.answer = answer;
    }

    /** From now on, reads are not answered but by this; null undoes it. */
    public void failReads(@Nullable CompletableFuture<Long> answer) {
        this.readAnswer = answer;
    }

    /** The answers to so many proposals from now on are lost: each is applied, and its outcome unknown. */
    public void loseAnswers(int count) {
        answersToLose.set(count);
    }

    /** An entry of another member's log. */
    public CompletableFuture<byte[]> arrives(CommittedCommand entry) {
        return CompletableFuture.supplyAsync(() -> applyNow(entry), applyThread);
    }

    /** Like {@link #arrives(CommittedCommand)}, as if it had just been proposed. */
    public CompletableFuture<byte[]> arrives(byte[] command) {
        return CompletableFuture.supplyAsync(() -> applyNow(committed(command)), applyThread);
    }

    /** What was applied, with everything that the log says of it. */
    public List<CommittedCommand> committed() {
        synchronized (entries) {
            return List.copyOf(entries);
        }
    }

    public List<byte[]> entries() {
        return committed().stream().map(CommittedCommand::bytes).toList();
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command, @Nullable CallKey key, Duration timeout) {
        CompletableFuture<byte[]> fixed = answer;
        if (fixed != null) {
            return fixed;
        }
        if (!running || failure != null) {
            return CompletableFuture.failedFuture(new NodeStoppedException("not running"));
        }
        boolean lost = answersToLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        return CompletableFuture.supplyAsync(
                () -> {
                    CommittedCommand committed = committed(command);
                    byte[] result = key == null ? applyNow(committed) : applyOnce(key, committed);
                    if (lost) {
                        results.put(committed.id(), result);
                        throw new OutcomeUnknownException("the answer was lost.", committed.id(), () -> result);
                    }
                    return result;
                },
                applyThread);
    }

    /** What became of a call with a key, in short: what members do is tested where they are. */
    private record Keyed(CallKey call, byte[] result) {}

    private byte[] applyOnce(CallKey key, CommittedCommand committed) {
        Keyed first = keyed.get(ByteBuffer.wrap(key.name()));
        if (first == null) {
            byte[] result = applyNow(committed);
            keyed.put(ByteBuffer.wrap(key.name()), new Keyed(key, result));
            return result;
        }
        if (first.call().form() == key.form() && !Arrays.equals(first.call().arguments(), key.arguments())) {
            throw new IdempotencyKeyReusedException("with other arguments");
        }
        return first.result();
    }

    @Override
    public CompletableFuture<byte[]> resolve(String commandId, Duration timeout) {
        byte[] result = results.get(commandId);
        return result != null
                ? CompletableFuture.completedFuture(result)
                : CompletableFuture.failedFuture(new ProposalRejectedException("not applied"));
    }

    private CommittedCommand committed(byte[] command) {
        long index = applied + 1;
        return new CommittedCommand(index, 1, System.currentTimeMillis(), "0-1-" + index, nodeId, command);
    }

    private byte[] applyNow(CommittedCommand command) {
        synchronized (entries) {
            entries.add(command);
        }
        try {
            stateMachine.useFormatLevel(formatLevel);
            byte[] result = stateMachine.apply(command);
            applied = command.index();
            return result;
        } catch (RuntimeException | Error poison) {
            failure = String.valueOf(poison.getMessage());
            throw new NodeStoppedException(failure);
        }
    }

    @Override
    public CompletableFuture<Long> readIndex(Duration timeout) {
        CompletableFuture<Long> fixed = readAnswer;
        if (fixed != null) {
            return fixed;
        }
        return CompletableFuture.supplyAsync(() -> applied, applyThread);
    }

    @Override
    public CompletableFuture<Long> awaitApplied(long index, Duration timeout) {
        return CompletableFuture.supplyAsync(() -> applied, applyThread)
                .thenCompose(reached -> reached >= index
                        ? CompletableFuture.completedFuture(reached)
                        : CompletableFuture.failedFuture(
                                new ReadUnavailableException("entry " + index + " is not here")));
    }

    @Override
    public long applyingIndex() {
        return applied;
    }

    @Override
    public NodeStatus status() {
        return seenAs.apply(new NodeStatus(
                nodeId,
                "test",
                failure != null ? Role.FAILED : running ? Role.LEADER : Role.STOPPED,
                1,
                running ? nodeId : null,
                applied == 0 ? 0 : 1,
                applied,
                applied,
                applied,
                0,
                0,
                null,
                1,
                running,
                List.of(),
                new StorageStatus("memory", "none", null, 1, 0, null),
                failure,
                null));
    }

    /** From now on, another member is taken to have announced this. */
    public void announcedBy(String peer, String part, byte @Nullable [] content) {
        announcedQuietlyBy(peer, part, content);
        listeners.forEach(listener -> listener.announced(peer));
    }

    /** The same, before the listeners have been told. */
    public void announcedQuietlyBy(String peer, String part, byte @Nullable [] content) {
        if (content == null) {
            announced.remove(peer + "/" + part);
        } else {
            announced.put(peer + "/" + part, content);
        }
    }

    @Override
    public void announce(String part, byte[] content) {
        int others = announced.entrySet().stream()
                .filter(each ->
                        each.getKey().startsWith(nodeId + "/") && !each.getKey().equals(nodeId + "/" + part))
                .mapToInt(each -> each.getValue().length)
                .sum();
        if (others + content.length > MAX_ANNOUNCEMENT_BYTES) {
            throw new IllegalArgumentException("too much to announce");
        }
        announced.put(nodeId + "/" + part, content);
    }

    @Override
    public byte @Nullable [] announced(String nodeId, String part) {
        return announced.get(nodeId + "/" + part);
    }

    @Override
    public void addListener(RaftNodeListener listener) {
        listeners.add(listener);
    }

    @Override
    public CompletableFuture<Long> snapshot() {
        return CompletableFuture.supplyAsync(
                () -> {
                    writeSnapshot();
                    return applied;
                },
                applyThread);
    }

    /** The state as it would be sent to another member. */
    public byte[] writeSnapshot() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            stateMachine.useFormatLevel(formatLevel);
            stateMachine.snapshot().writeTo(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return out.toByteArray();
    }

    public void restore(byte[] snapshot) throws IOException {
        stateMachine.restore(() -> new ByteArrayInputStream(snapshot));
    }

    @Override
    public void close() {
        running = false;
        applyThread.shutdown();
    }
}
