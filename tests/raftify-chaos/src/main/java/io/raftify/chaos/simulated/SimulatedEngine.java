package io.raftify.chaos.simulated;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.NotLeaderException;
import io.microraft.exception.RaftException;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.Membership;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.node.ClusterChange;
import io.raftify.node.Role;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * MicroRaft behind the member's port: it takes clock, thread, chance, disk and network from outside, as the engine in use does not. Its
 * messages are handed over as they are.
 */
final class SimulatedEngine implements Consensus {

    private static final int MESSAGE = 1;
    private static final int MOST_WAITING = 200;
    private static final Object READ = "read";

    /**
     * Entries. A tenth of it is kept behind a snapshot, and a snapshot that is asked for so soon after the last one makes MicroRaft 0.9
     * believe in entries that it has removed: as a leader, it sends nobody anything any more.
     */
    private static final int SNAPSHOT_EVERY = 40;

    /** Messages under way, by what stands for them in a payload. */
    private static final Map<ByteString, RaftMessage> MESSAGES = new HashMap<>();

    private record Endpoint(String id) implements RaftEndpoint {
        @Override
        public Object getId() {
            return id;
        }
    }

    /** @param entry empty for the one by which a leader begins its term */
    private record Operation(byte[] entry) {}

    private record Question(String peer, MemberTransport.Responder responder) {}

    private final Parts parts;
    private final SimulatedDisk disk;
    private final String self;
    private final Map<String, RaftEndpoint> members = new TreeMap<>();
    private final RaftNode node;

    /** Whether the engine does what it is asked at once, and not when its thread has time. */
    private boolean atOnce = true;

    private boolean failed;
    private long applied;
    private @Nullable String leader;

    /** A request of a peer, until the engine has put it into its queue. */
    private @Nullable Question received;

    /** The request that is being handled, until it is answered. */
    private @Nullable Question question;

    SimulatedEngine(Parts parts, SimulatedDisk disk) {
        this.parts = parts;
        this.disk = disk;
        this.self = parts.settings().nodeId();
        parts.settings().peers().keySet().forEach(id -> members.put(id, new Endpoint(id)));
        RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder()
                .setGroupId(parts.settings().clusterName())
                .setConfig(RaftConfig.newBuilder()
                        .setLeaderHeartbeatPeriodSecs(1)
                        .setLeaderHeartbeatTimeoutSecs(3)
                        .setLeaderElectionTimeoutMillis(1_000)
                        .setCommitCountToTakeSnapshot(SNAPSHOT_EVERY)
                        .setMaxPendingLogEntryCount(MOST_WAITING)
                        .build())
                .setRandom(new Random(Simulation.current().random().nextLong()))
                .setClock(new MonotonicClock())
                .setExecutor(new OneThread())
                .setTransport(new Network())
                .setStateMachine(new Machine())
                .setStore(disk)
                .setRaftNodeReportListener(this::reported);
        this.node = (disk.isNew()
                        ? builder.setLocalEndpoint(endpoint(self)).setInitialGroupMembers(members.values())
                        : builder.setRestoredState(disk.restored()))
                .build();
    }

    private RaftEndpoint endpoint(String id) {
        return Objects.requireNonNull(members.get(id));
    }

    /** Everything of the engine is done by it, and all that it applies. */
    private final class OneThread implements RaftNodeExecutor {

        @Override
        public void execute(Runnable task) {
            Question asked = received;
            received = null;
            Runnable whole = asked == null ? task : () -> answer(asked, task);
            if (atOnce) {
                whole.run();
            } else {
                schedule(whole, 0, TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public void submit(Runnable task) {
            schedule(task, 0, TimeUnit.NANOSECONDS);
        }

        @Override
        public void schedule(Runnable task, long delay, TimeUnit unit) {
            Simulation.current().at(Simulation.current().now() + unit.toNanos(delay), () -> {
                try {
                    task.run();
                } catch (RaftException fatal) {
                    // It has stopped itself before it threw that.
                    failed = true;
                }
            });
        }
    }

    private void answer(Question asked, Runnable handling) {
        question = asked;
        try {
            handling.run();
        } finally {
            if (question == asked) {
                asked.responder.answer(ByteString.EMPTY);
            }
            question = null;
        }
    }

    private static final class MonotonicClock extends Clock {

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public long millis() {
            return TimeUnit.NANOSECONDS.toMillis(Simulation.current().now());
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(millis());
        }
    }

    private final class Network implements Transport {

        @Override
        public void send(@Nullable RaftEndpoint target, RaftMessage message) {
            // A success may be addressed to nobody, when the leader was forgotten meanwhile.
            if (target == null || parts.rules().silence() != null) {
                return;
            }
            String peer = (String) target.getId();
            PeerMessage request = describe(message);
            if (request != null && parts.rules().refusalOfOutgoing(peer, request) != null) {
                return;
            }
            ByteString payload = UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(Long.BYTES)
                    .putLong(0, Simulation.current().random().nextLong()));
            MESSAGES.put(payload, message);
            Question asked = question;
            if (asked != null && asked.peer.equals(peer)) {
                question = null;
                asked.responder.answer(payload);
                return;
            }
            parts.transport().call(peer, MESSAGE, payload, parts.settings().electionTimeout(), (answer, failure) -> {
                if (answer != null && !answer.isEmpty()) {
                    handle(peer, take(answer));
                }
            });
        }

        @Override
        public boolean isReachable(RaftEndpoint peer) {
            return parts.transport().connected((String) peer.getId());
        }
    }

    private static RaftMessage take(ByteString payload) {
        return Objects.requireNonNull(MESSAGES.remove(payload), "delivered once");
    }

    /** As the member's rules see it; null for what only answers. */
    private static @Nullable PeerMessage describe(RaftMessage message) {
        PeerMessage.Kind kind = null;
        boolean bringsCommands = false;
        if (message instanceof AppendEntriesRequest append) {
            kind = PeerMessage.Kind.APPEND;
            bringsCommands = append.getLogEntries().stream()
                    .anyMatch(
                            entry -> entry.getOperation() instanceof Operation operation && operation.entry.length > 0);
        } else if (message instanceof PreVoteRequest) {
            kind = PeerMessage.Kind.PRE_VOTE;
        } else if (message instanceof VoteRequest) {
            kind = PeerMessage.Kind.VOTE;
        } else if (message instanceof InstallSnapshotRequest) {
            kind = PeerMessage.Kind.INSTALL_SNAPSHOT;
        } else if (message instanceof InstallSnapshotResponse) {
            kind = PeerMessage.Kind.SNAPSHOT_PART;
        } else if (message instanceof TriggerLeaderElectionRequest) {
            kind = PeerMessage.Kind.TAKE_OVER;
        }
        return kind == null ? null : new PeerMessage(kind, message.getTerm(), bringsCommands);
    }

    private void handle(String peer, RaftMessage message) {
        if (message instanceof PreVoteResponse denied
                && !denied.isGranted()
                && denied.getTerm() > node.getTerm().getTerm()) {
            // It would never learn of the later term, and two of three members would be without a leader for ever.
            node.handle(new DefaultRaftModelFactory()
                    .createVoteRequestBuilder()
                    .setGroupId(message.getGroupId())
                    .setSender(endpoint(peer))
                    .setTerm(denied.getTerm())
                    .setLastLogTerm(0)
                    .setLastLogIndex(0)
                    .setSticky(false)
                    .build());
        }
        node.handle(message);
    }

    private final class Machine implements StateMachine {

        @Override
        public @Nullable Object runOperation(long index, Object operation) {
            if (operation == READ) {
                return index;
            }
            byte[] entry = ((Operation) operation).entry;
            if (failed) {
                return null;
            }
            try {
                // Without a referee, a replica has the outcome at once.
                AtomicReference<@Nullable Outcome> outcome = new AtomicReference<>();
                if (entry.length > 0) {
                    parts.replica().apply(index, node.getTerm().getTerm(), ByteBuffer.wrap(entry), outcome::set);
                }
                applied = index;
                return outcome.get();
            } catch (RuntimeException memberHasFailed) {
                failed = true;
                throw memberHasFailed;
            }
        }

        @Override
        public void takeSnapshot(long index, Consumer<Object> chunks) {
            try {
                Path file = Files.createTempFile(parts.snapshots(), "written", null);
                parts.replica().snapshotWriter().write(file);
                chunks.accept(Files.readAllBytes(file));
                Files.delete(file);
            } catch (IOException none) {
                throw new UncheckedIOException(none);
            }
        }

        @Override
        public void installSnapshot(long index, List<Object> chunks) {
            try {
                Path file = Files.createTempFile(parts.snapshots(), "restored", null);
                Files.write(file, (byte[]) chunks.get(0));
                parts.replica().restore(index, file);
                Files.delete(file);
                applied = index;
            } catch (IOException notRestored) {
                failed = true;
                throw new UncheckedIOException(notRestored);
            }
        }

        @Override
        public Object getNewTermOperation() {
            return new Operation(new byte[0]);
        }
    }

    private void reported(RaftNodeReport report) {
        if (report.getReason() != RaftNodeReportReason.ROLE_CHANGE) {
            return;
        }
        RaftEndpoint now = report.getTerm().getLeaderEndpoint();
        String known = now == null ? null : (String) now.getId();
        if (!Objects.equals(known, leader)) {
            leader = known;
            parts.replica().leaderChanged(report.getTerm().getTerm(), known);
        }
    }

    @Override
    public void start() {
        node.start().join();
        atOnce = false;
    }

    @Override
    public Role role() {
        if (node.getStatus() == RaftNodeStatus.TERMINATED) {
            return Role.STOPPED;
        }
        return self.equals(leader) ? Role.LEADER : Role.FOLLOWER;
    }

    @Override
    public long storedTerm() {
        return disk.storedTerm();
    }

    @Override
    public long storedIndex() {
        return disk.lastIndex();
    }

    @Override
    public State state() {
        return new State(1, disk.lastIndex(), applied, applied, new Membership(members.keySet(), Set.of()));
    }

    @Override
    public void stand() {
        // It stands when its timeout has passed.
    }

    @Override
    public void propose(byte[] entry, Consumer<Outcome> ended) {
        node.replicate(new Operation(entry)).whenComplete((ordered, failure) -> {
            if (ordered != null && ordered.getResult() instanceof Outcome outcome) {
                ended.accept(outcome);
                return;
            }
            boolean notTaken = failure instanceof NotLeaderException || failure instanceof CannotReplicateException;
            ended.accept(Outcome.of(notTaken ? Outcome.Kind.NOT_TAKEN : Outcome.Kind.UNKNOWN, String.valueOf(failure)));
        });
    }

    @Override
    public void confirm(boolean byLease, ReadIndex answer) {
        node.<Long>query(READ, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
                .whenComplete((ordered, failure) -> {
                    if (ordered != null) {
                        answer.confirmed(ordered.getResult());
                    } else {
                        answer.failed(String.valueOf(failure));
                    }
                });
    }

    @Override
    public @Nullable String transferTo(String peer) {
        var unused = node.transferLeadership(endpoint(peer));
        return null;
    }

    @Override
    public void lead() {
        throw new UnsupportedOperationException("no member is alone in the simulation");
    }

    @Override
    public @Nullable Entry entry(long index) {
        return null;
    }

    @Override
    public void change(String nodeId, ClusterChange.Part part, Consumer<@Nullable String> ended) {
        ended.accept("members are not changed in the simulation");
    }

    @Override
    public void snapshot(Consumer<@Nullable String> ended) {
        node.takeSnapshot()
                .whenComplete((report, failure) -> ended.accept(failure == null ? null : failure.toString()));
    }

    @Override
    public void receive(String peer, int kind, ByteString payload, MemberTransport.Responder responder) {
        RaftMessage message = take(payload);
        PeerMessage request = describe(message);
        String refusal = parts.rules().silence();
        if (refusal == null && request != null) {
            refusal = parts.rules().refusalOfIncoming(peer, request);
        }
        if (refusal != null) {
            responder.refuse(refusal);
            return;
        }
        received = new Question(peer, responder);
        handle(peer, message);
    }

    @Override
    public @Nullable Path missingSnapshot() {
        return null;
    }

    @Override
    public void fail(String reason) {
        failed = true;
        var unused = node.terminate();
    }

    @Override
    public boolean stop() {
        atOnce = true;
        try {
            node.terminate().join();
        } catch (CompletionException alreadyOver) {
            // Just as good.
        }
        return true;
    }

    /** What was under way in a simulation that is over. */
    static void forgetMessages() {
        MESSAGES.clear();
    }
}
