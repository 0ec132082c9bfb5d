package io.raftify.client;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Failure;
import io.raftify.client.wire.Invocation;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to a cluster, many per frame, and fails over between its members. Thread-safe. Internal to raftify.
 *
 * @since 0.1.0
 */
public final class ClusterConnection implements AutoCloseable {

    /** Gives urgent calls their own stream. Members ignore it. */
    private static final String URGENT = "raftify-urgent";

    private static final Duration HEALTH_WAIT = Duration.ofMillis(800);

    /** The default message limit of a gRPC server, less room for the frame. */
    private static final int MAX_CALL_BYTES = (4 << 20) - CallStream.ENVELOPE_BYTES;

    private final Members members;
    private final Supplier<Map<String, String>> ownHeaders;

    /**
     * Connects with the first call.
     *
     * @param members the address of each member's gRPC server, as host:port
     * @param credentials of each channel
     * @param customizer configures each channel
     */
    public ClusterConnection(
            List<String> members, ChannelCredentials credentials, Consumer<ManagedChannelBuilder<?>> customizer) {
        this(members, credentials, customizer, ClientOptions.defaults(), Map::of);
    }

    /** With options, and with the headers of requests that belong to no call. */
    public ClusterConnection(
            List<String> members,
            ChannelCredentials credentials,
            Consumer<ManagedChannelBuilder<?>> customizer,
            ClientOptions options,
            Supplier<Map<String, String>> ownHeaders) {
        this.members = new Members(members, credentials, customizer, options);
        this.ownHeaders = ownHeaders;
        this.members.probeWhenIdle(this::probe);
    }

    /**
     * Sends a call without blocking. The future completes by the deadline, on a transport or timer thread that must not be blocked.
     * A {@code Failure} has a code that means "not applied" only if no attempt was applied. FAILED_PRECONDITION and DATA_LOSS are the
     * member's own outcome, and every other failure is UNAVAILABLE. Cancelling the future stops further attempts.
     *
     * @param call without {@code id} and {@code timeout_millis}; a command without a key gets one
     * @param headers with ASCII names and values; calls with different headers never share a stream
     */
    public CompletableFuture<Answer> invoke(Invocation call, Map<String, String> headers, Duration timeout) {
        boolean ownKey = !call.getQuery() && call.getKey().isEmpty();
        return new Call(
                        ownKey
                                ? call.toBuilder()
                                        .setKey(RetryKeys.next(timeout))
                                        .build()
                                : call,
                        headers,
                        ownKey)
                .send(timeout);
    }

    /**
     * Returns a function that works like {@link #invoke} with a timeout, and can be called again after an unknown outcome.
     *
     * @param call a command has a key from {@link RetryKeys}
     * @param urgent whether the call neither waits behind other calls nor counts against the client's bounds
     */
    public Function<Duration, CompletableFuture<Answer>> prepare(
            Invocation call, Map<String, String> headers, boolean urgent) {
        Map<String, String> all = urgent ? new HashMap<>(headers) : headers;
        if (urgent) {
            all.put(URGENT, "true");
        }
        return new Call(call, all, true)::send;
    }

    /** Whether the call exceeds what a client can send. */
    public static boolean isTooLarge(Invocation call) {
        return call.getSerializedSize() > MAX_CALL_BYTES;
    }

    private final class Call implements Failover.Request<Answer> {

        private final Invocation call;
        private final Map<String, String> headers;
        private final @Nullable CallIdentity identity;

        Call(Invocation call, Map<String, String> headers, boolean ownKey) {
            this.call = call;
            this.headers = Map.copyOf(headers);
            this.identity = call.getQuery() ? null : new CallIdentity(members, call.getName(), ownKey, true);
        }

        CompletableFuture<Answer> send(Duration timeout) {
            Failover<Answer> failover =
                    new Failover<>(members, timeout, Runnable::run, this, ClusterConnection::answer);
            int size = call.getSerializedSize();
            if (isTooLarge(call)) {
                String problem = "The call of " + call.getName() + " has " + size
                        + " bytes, and a client can send at most 4 MiB. Split it into smaller calls";
                failover.fail(
                        problem,
                        Status.INVALID_ARGUMENT.withDescription(problem).asRuntimeException(),
                        Protocol.TOO_LARGE);
            } else if (headers.containsKey(URGENT)) {
                failover.startUrgently();
            } else {
                failover.start(size);
            }
            return failover.result();
        }

        @Override
        public Runnable send(Failover<Answer>.Attempt attempt) {
            try {
                return attempt.member().send(call, headers, attempt);
            } catch (IllegalArgumentException invalidHeader) {
                attempt.failed(
                        Status.INVALID_ARGUMENT
                                .withDescription(invalidHeader.getMessage())
                                .asRuntimeException(),
                        "");
                return () -> {};
            }
        }

        @Override
        public void probe(Connection member) {
            ClusterConnection.probe(member, () -> headers);
        }

        @Override
        public Invocation call() {
            return call;
        }

        @Override
        public @Nullable CallIdentity identity() {
            return identity;
        }
    }

    void probe(Connection member) {
        probe(member, ownHeaders);
    }

    private static void probe(Connection member, Supplier<Map<String, String>> headers) {
        try {
            member.probe(headers.get());
        } catch (RuntimeException noValidHeaders) {
            // A call reports that to its caller. The member's state stays unknown.
        }
    }

    private static Answer answer(Failover.Failed failed) {
        Status status = Status.fromThrowable(failed.cause());
        Code code = status.getCode();
        boolean rejected = FateRecord.NOT_APPLIED.contains(code);
        String type = failed.type();
        if (failed.fate() == Fate.NOT_DONE && !rejected) {
            code = Code.ABORTED;
        } else if (failed.fate() == Fate.UNKNOWN && code != Code.DATA_LOSS) {
            code = Code.UNAVAILABLE;
            type = rejected ? "" : type;
        }
        boolean verbatim = !type.isEmpty() || (code == status.getCode() && code != Code.UNAVAILABLE);
        String message = verbatim && status.getDescription() != null ? status.getDescription() : failed.message();
        if (status.getCause() != null) {
            message += " (" + Objects.requireNonNullElse(status.getCause().getMessage(), status.getCause()) + ")";
        }
        if (failed.fate() == Fate.NOT_DONE && !rejected) {
            message = "No member could be reached, so the call was not sent: " + message
                    + ". Check that the members run, and the client's list of them.";
        }
        return Answer.newBuilder()
                .setFailure(
                        Failure.newBuilder().setCode(code.value()).setType(type).setMessage(message))
                .build();
    }

    /** Returns the channels in the order of the members. */
    public List<ManagedChannel> channels() {
        return members.listed().stream().map(Connection::channel).toList();
    }

    Members members() {
        return members;
    }

    /**
     * Whether calls would work.
     *
     * @param serving whether a member of the client's cluster has just reported that it can take commands
     * @param failing whether every address has a problem; neither holds while the client connects, or if its own credentials are denied
     * @param problems by address
     */
    public record Health(boolean serving, boolean failing, Map<String, String> problems) {}

    /** Asks the members, and waits less than a second for them. */
    public Health health() {
        long asked = System.nanoTime();
        Set<Connection> probed = new HashSet<>();
        BooleanSupplier serving = () -> members.usable().stream()
                .anyMatch(member -> problemOf(member) == null && member.link().heardSince(asked));
        Members.await(HEALTH_WAIT, () -> {
            for (Connection member : members.probed()) {
                if (probed.add(member)) {
                    member.reconnectIfDown(asked);
                    if (!member.isHealthy()) {
                        member.replace(member.link());
                    }
                    probe(member);
                }
            }
            return serving.getAsBoolean();
        });

        Map<String, String> problems = new LinkedHashMap<>();
        for (Connection member : members.usable()) {
            problems.compute(member.address(), (address, before) -> problemOf(member));
        }
        return new Health(
                serving.getAsBoolean(),
                members.usable().stream().allMatch(member -> problemOf(member) != null),
                problems);
    }

    private static @Nullable String problemOf(Connection member) {
        String ofCluster = member.lastReport().getClusterProblem();
        return member.isHealthy() && !ofCluster.isEmpty() ? ofCluster : member.problem();
    }

    /** Waits for the calls that are in flight now, while a member can be reached. */
    public void drain(Duration limit) {
        members.drain(limit);
    }

    /** Ends the connections and the calls in flight. */
    @Override
    public void close() {
        members.close();
    }
}
