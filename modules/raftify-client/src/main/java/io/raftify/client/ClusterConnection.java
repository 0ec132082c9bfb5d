package io.raftify.client;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Failure;
import io.raftify.client.wire.Invocation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends calls to a cluster, many per frame, and fails over between its members. Thread-safe. Internal to raftify.
 *
 * @since 0.1.0
 */
public final class ClusterConnection implements AutoCloseable {

    /** A trailer by which a member says that it has started none of the stream's unanswered calls. */
    public static final Metadata.Key<String> DRAINED =
            Metadata.Key.of("raftify-drained", Metadata.ASCII_STRING_MARSHALLER);

    /** The default message limit of a gRPC server, less room for the frame. */
    private static final int MAX_CALL_BYTES = (4 << 20) - 64;

    private final Members members;

    /**
     * Connects with the first call.
     *
     * @param members the address of each member's gRPC server, as host:port
     * @param credentials of each channel
     * @param customizer configures each channel
     */
    public ClusterConnection(
            List<String> members, ChannelCredentials credentials, Consumer<ManagedChannelBuilder<?>> customizer) {
        this.members = new Members(members, credentials, customizer);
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
        Invocation keyed = call.getQuery() || !call.getKey().isEmpty()
                ? call
                : call.toBuilder().setKey(RetryKeys.next(timeout)).build();
        Map<String, String> fixed = Map.copyOf(headers);
        Failover<Answer> failover = new Failover<>(
                members, timeout, Runnable::run, attempt -> send(keyed, fixed, attempt), ClusterConnection::answer);
        failover.start(keyed.getSerializedSize());
        return failover.result();
    }

    private static Runnable send(Invocation call, Map<String, String> headers, Failover<Answer>.Attempt attempt) {
        String problem;
        if (call.getSerializedSize() > MAX_CALL_BYTES) {
            problem = "The call of " + call.getName() + " has " + call.getSerializedSize()
                    + " bytes, and a client can send at most 4 MiB. Split it into smaller calls";
        } else {
            try {
                return attempt.member().send(call, headers, attempt);
            } catch (IllegalArgumentException invalidHeader) {
                problem = invalidHeader.getMessage();
            }
        }
        attempt.failed(Status.INVALID_ARGUMENT.withDescription(problem).asRuntimeException(), "");
        return () -> {};
    }

    private static Answer answer(Failover.Failed failed) {
        Status status = Status.fromThrowable(failed.cause());
        Code code = status.getCode();
        boolean rejected = Failover.NOT_APPLIED.contains(code);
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
        return members.channels();
    }

    /** Ends the connections and the calls in flight. */
    @Override
    public void close() {
        members.close();
    }
}
