package io.raftify.transport.grpc;

import com.google.common.base.Throwables;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.raftify.internal.StartupWait;
import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStartException.Reason;
import io.raftify.transport.MemberTransport.InboundHandler;
import io.raftify.transport.grpc.wire.Frame;
import io.raftify.transport.grpc.wire.Hello;
import io.raftify.transport.grpc.wire.RaftTransportGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The member's own server, on a port of its own (nothing of an application's gRPC is touched), with the streams that peers
 * have opened to it.
 */
final class PeerServer implements ServerCallHandler<Frame, Frame> {

    /** A peer has one stream to each member; a connection without any is of no use. */
    private static final long LONGEST_IDLE_MILLIS = 2_000;

    private static final int STREAMS_PER_CONNECTION = 4;

    /**
     * In a minute, sent and received. A peer needs one, but whatever it has under way when its stream is refused is answered
     * with one for each frame of 16 KiB.
     */
    private static final int MOST_RESETS = 2 * (TransportLimits.FLOW_CONTROL_WINDOW >> 14);

    static {
        GrpcLogFilter.install();
    }

    private final LocalMember member;
    private final Map<String, PeerLink> links;
    private final InboundHandler handler;
    private final Consumer<String> onStreamEnded;
    private final RefusalLog refusals = new RefusalLog(System::nanoTime);
    private final PendingConnections pending;
    private final Server server;

    /** The newest stream of each peer that was welcomed. */
    private final Map<String, InboundStream> streams = new ConcurrentHashMap<>();

    /** Listens when it returns. */
    PeerServer(
            LocalMember member,
            InetSocketAddress address,
            Map<String, PeerLink> links,
            InboundHandler handler,
            Consumer<String> onStreamEnded) {
        this.member = member;
        this.links = links;
        this.handler = handler;
        this.onStreamEnded = onStreamEnded;
        this.pending = new PendingConnections(member.nodeId(), member.tls(), refusals, System::nanoTime);
        TransportThreads threads = member.threads();
        if (member.tls() != null) {
            member.tls().check();
        }
        this.server = NettyServerBuilder.forAddress(address, InsecureServerCredentials.create())
                // which also encrypt
                .channelFactory(pending::serverSocket)
                .bossEventLoopGroup(threads.accepting())
                .workerEventLoopGroup(threads.loops())
                .directExecutor()
                .addService(ServerServiceDefinition.builder(RaftTransportGrpc.SERVICE_NAME)
                        .addMethod(FrameMarshaller.EXCHANGE, this)
                        .build())
                .maxInboundMessageSize(member.limits().maxMessageBytes())
                .flowControlWindow(TransportLimits.FLOW_CONTROL_WINDOW)
                .maxConcurrentCallsPerConnection(STREAMS_PER_CONNECTION)
                .maxRstFramesPerWindow(MOST_RESETS, 60)
                .handshakeTimeout(TransportLimits.HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS)
                .maxConnectionIdle(LONGEST_IDLE_MILLIS, TimeUnit.MILLISECONDS)
                .keepAliveTime(TransportLimits.KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(TransportLimits.KEEP_ALIVE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                // half of what members do, so that a ping that is early on the way is no offence
                .permitKeepAliveTime(TransportLimits.KEEP_ALIVE_MILLIS / 2, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .build();
        try {
            server.start();
        } catch (IOException e) {
            throw new NodeStartException(
                    Reason.ADDRESS_UNAVAILABLE,
                    "The member " + member.nodeId() + " cannot listen on " + text(address) + ": "
                            + Throwables.getRootCause(e).getMessage() + ". Stop what uses the port, or change"
                            + " raftify.cluster.peers." + member.nodeId()
                            + " (on every member) or raftify.transport.bind-address.",
                    e);
        }
    }

    private static String text(InetSocketAddress address) {
        return address.getAddress().isAnyLocalAddress()
                ? "port " + address.getPort() + " of all addresses"
                : address.getAddress().getHostAddress() + " port " + address.getPort();
    }

    @Override
    public ServerCall.Listener<Frame> startCall(ServerCall<Frame, Frame> call, Metadata headers) {
        call.setOnReadyThreshold(TransportLimits.ON_READY_THRESHOLD);
        call.request(1);
        return new InboundStream(call, this, member, handler);
    }

    /**
     * Decides whether a member that greets from this address is welcome, which may take as long as dialling it.
     *
     * @param decision gets null, or why it is refused; the latter also later on, see {@link PeerLink#called}
     */
    void greetedBy(Hello hello, @Nullable SocketAddress address, Consumer<@Nullable Status> decision) {
        SSLSession session = pending.sessionOf(address);
        Status refusal = member.handshake().refusalOfCaller(hello, session);
        if (member.handshake().joins(hello, session)) {
            handler.joins(hello.getNodeId(), hello.getJoinsFrom());
        } else if (member.handshake().isForThisMember(hello, session)) {
            handler.dialledBy(
                    ForeignText.printable(hello.getNodeId()), hello.hasKnownDisk() ? hello.getKnownDisk() : null);
        }
        PeerLink link = links.get(hello.getNodeId());
        if (refusal != null || link == null) {
            decision.accept(refusal);
        } else {
            link.called(hello.getIncarnation(), decision);
        }
    }

    /**
     * The peer has a new stream, and its connection is no longer bounded as those of strangers. A peer that opens a second
     * stream has given up the first, even if this side has not noticed yet: when this returns, none of its calls is
     * delivered any more, so that late ones do not overtake.
     */
    void welcomed(String peer, InboundStream stream, @Nullable SocketAddress address) {
        pending.welcomed(address);
        InboundStream former = streams.put(peer, stream);
        if (former != null) {
            former.replaced();
        }
    }

    /** Waits for two attempts of a member that keeps dialling and, only if somebody has connected, for a slow handshake. */
    void awaitCallers(CompletableFuture<?> enough) {
        await(enough, 2 * TransportLimits.LONGEST_PAUSE_MILLIS + TransportLimits.SHORTEST_PAUSE_MILLIS);
        if (pending.hasAcceptedAny()) {
            await(enough, TransportLimits.HANDSHAKE_MILLIS);
        }
    }

    private static void await(CompletableFuture<?> enough, long millis) {
        StartupWait.required(enough::isDone, Duration.ofMillis(millis));
    }

    /** From now on, no others. */
    void welcome(Set<String> peers) {
        streams.forEach((peer, stream) -> {
            if (!peers.contains(peer)) {
                stream.end(Status.FAILED_PRECONDITION.withDescription(peer + " is not a member any more"));
            }
        });
    }

    void ended(String peer, InboundStream stream) {
        if (streams.remove(peer, stream)) {
            onStreamEnded.accept(peer);
        }
    }

    boolean hasStreamFrom(String peer) {
        return streams.containsKey(peer);
    }

    void refused(Remote remote, String who, Status why) {
        refusals.report(remote.network(), member.nodeId() + " refused " + who + ": " + why.getDescription());
    }

    void close() {
        // peers shall hear why; gRPC ends all others
        streams.values()
                .forEach(stream -> stream.end(Status.UNAVAILABLE.withDescription(member.nodeId() + " is stopped")));
        server.shutdownNow();
        try {
            server.awaitTermination(TransportLimits.CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
