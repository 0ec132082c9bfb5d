package io.raftify.client;

import com.google.common.util.concurrent.Futures;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.client.wire.RaftServiceGrpc.RaftServiceBlockingStub;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Calls the commands and queries of an application's replicated beans. It asks one member after the other until one tells how the call
 * ended, or the time is over; a command is applied once all the same. Thread-safe. Make one and keep it: it holds a connection to each member.
 *
 * <pre>{@code
 * RaftClient beans = new RaftClient(List.of("n1:9090", "n2:9090"), TlsChannelCredentials.create(), Duration.ofSeconds(10));
 * String left = beans.call("inventory.add", "[\"pen\", 5]");
 * }</pre>
 */
public final class RaftClient implements AutoCloseable {

    /** Members may drop a key with this prefix after five minutes. */
    private static final String SHORT_LIVED_PREFIX = "raftify-retry:";

    private static final Duration SHORT_LIVED_TIMEOUT = Duration.ofMinutes(2);

    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

    private final List<Connection> members;
    private final Duration timeout;

    /** The member that is asked first: the last one that answered. */
    private final AtomicInteger first = new AtomicInteger();

    /**
     * Connects with the first call.
     *
     * @param members where the application's gRPC server is on each of them, as host:port
     * @param credentials as for any gRPC channel: {@code InsecureChannelCredentials}, {@code TlsChannelCredentials}, or, with a token
     *     for each call, {@code CompositeChannelCredentials}
     * @param timeout by which a call ends, whatever became of it
     */
    public RaftClient(List<String> members, ChannelCredentials credentials, Duration timeout) {
        this(members, credentials, timeout, channel -> {});
    }

    /**
     * Like {@link #RaftClient(List, ChannelCredentials, Duration)}, with channel options.
     *
     * @param customizer configures each member's channel, for example with {@code maxInboundMessageSize} or {@code keepAliveTime}
     */
    public RaftClient(
            List<String> members,
            ChannelCredentials credentials,
            Duration timeout,
            Consumer<ManagedChannelBuilder<?>> customizer) {
        if (members.isEmpty()) {
            throw new IllegalArgumentException("Name at least one member, as host:port");
        }
        this.members = members.stream()
                .map(each -> {
                    ManagedChannelBuilder<?> channel = Grpc.newChannelBuilder(each, credentials);
                    customizer.accept(channel);
                    return new Connection(channel.build());
                })
                .toList();
        this.timeout = timeout;
    }

    /**
     * Calls a command with a key of its own.
     *
     * @param arguments as a JSON array
     * @return the result as JSON
     * @throws CallFailedException if there is none
     */
    public String call(String command, String arguments) {
        return call(command, arguments, newKey());
    }

    private String newKey() {
        return (timeout.compareTo(SHORT_LIVED_TIMEOUT) <= 0 ? SHORT_LIVED_PREFIX : "") + UUID.randomUUID();
    }

    /**
     * Calls a command that is applied once, however often, by whomever and on whichever member it is called with this key.
     *
     * @param arguments as a JSON array, the same with each call
     * @return the result as JSON
     * @throws CallFailedException if there is none
     */
    public String call(String command, String arguments, String key) {
        CallRequest request = CallRequest.newBuilder()
                .setName(command)
                .setArguments(escapeSurrogates(arguments))
                .setKey(key.isEmpty() ? newKey() : key) // Each retry without a key would apply.
                .build();
        return send((member, nanosLeft) -> RaftServiceGrpc.newFutureStub(member)
                        .withDeadlineAfter(nanosLeft, TimeUnit.NANOSECONDS)
                        .call(request))
                .getResult();
    }

    /**
     * Calls a query.
     *
     * @param query its bean and method, as in {@code inventory.available}
     * @param arguments as a JSON array
     * @return the result as JSON
     * @throws CallFailedException if there is none
     */
    public String query(String query, String arguments) {
        CallRequest request = CallRequest.newBuilder()
                .setName(query)
                .setArguments(escapeSurrogates(arguments))
                .build();
        return send((member, nanosLeft) -> RaftServiceGrpc.newFutureStub(member)
                        .withDeadlineAfter(nanosLeft, TimeUnit.NANOSECONDS)
                        .query(request))
                .getResult();
    }

    /** Protobuf would replace an unpaired surrogate by a question mark. */
    private static String escapeSurrogates(String json) {
        return UNPAIRED_SURROGATE
                .matcher(json)
                .replaceAll(unit -> "\\\\u" + Integer.toHexString(unit.group().charAt(0)));
    }

    /**
     * Makes any other request of the service, as in {@code ask(member -> member.status(StatusRequest.getDefaultInstance()))}.
     *
     * @param request may be made several times
     * @throws CallFailedException if no member answered it
     */
    public <T> T ask(Function<RaftServiceBlockingStub, T> request) {
        // Blocking attempts cannot overlap, so each one that times out doubles the time of the next.
        AtomicLong limit = new AtomicLong(timeout.toNanos() / members.size());
        return send((member, nanosLeft) -> {
            long nanos = Math.min(nanosLeft, limit.get());
            try {
                return Futures.immediateFuture(request.apply(
                        RaftServiceGrpc.newBlockingStub(member).withDeadlineAfter(nanos, TimeUnit.NANOSECONDS)));
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode() == Code.DEADLINE_EXCEEDED) {
                    limit.set(2 * nanos);
                }
                return Futures.immediateFailedFuture(failed);
            }
        });
    }

    private <T> T send(Failover.Request<T> request) {
        return new Failover<>(members, first, timeout, request).run();
    }

    /** Ends the connections, and calls that are under way. */
    @Override
    public void close() {
        members.forEach(member -> member.channel().shutdownNow());
    }
}
