package io.raftify.transport.grpc;

import com.google.protobuf.ByteString;
import io.raftify.internal.DaemonThreads;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.TransportSecurity;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import io.raftify.transport.OutgoingCall;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls between members over gRPC: a server of the member's own on its own port, and one long-lived stream to each
 * peer, opened again whenever it breaks. Thread-safe.
 *
 * <p>Handler and callbacks run on the transport's event loops, which also carry all other calls: they must hand on
 * whatever takes time.
 */
public final class GrpcMemberTransport implements MemberTransport {

    private static final Logger log = LoggerFactory.getLogger(GrpcMemberTransport.class);

    private final RaftNodeSettings settings;
    private final LocalMember self;
    private final Set<String> peers = ConcurrentHashMap.newKeySet();
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();

    /** Beside that of the server, so that no stranger can use up the lines about peers. */
    private final RefusalLog refusals = new RefusalLog(System::nanoTime);

    private volatile @Nullable PeerServer server;
    private volatile Runnable onPeerDown = () -> {};
    private boolean closed;

    /** Does nothing yet but make ready; {@link #start} binds the port and connects. */
    public GrpcMemberTransport(RaftNodeSettings settings) {
        this(settings, TransportLimits.forFramesOf(settings.maxFrameSize()), InetAddress::getAllByName);
    }

    GrpcMemberTransport(RaftNodeSettings settings, TransportLimits limits, Addresses.HostLookup lookup) {
        this.settings = settings;
        String nodeId = settings.nodeId();
        TransportSecurity security = settings.security();
        this.self = new LocalMember(
                nodeId,
                limits,
                new TransportThreads(nodeId),
                new Addresses(settings, lookup),
                new Handshake(nodeId, settings.clusterName(), peers, limits.maxPayloadBytes(), security != null),
                security == null ? null : new MutualTls(nodeId, security));
        Map<String, PeerAddress> others = new HashMap<>(settings.peers());
        others.remove(nodeId);
        peers(others.keySet(), others);
    }

    @Override
    public synchronized void peers(Set<String> all, Map<String, PeerAddress> addresses) {
        if (closed) {
            return;
        }
        peers.addAll(all);
        peers.retainAll(all);
        links.forEach((peer, link) -> {
            if (!link.address().equals(addresses.get(peer))) {
                links.remove(peer);
                link.close();
            }
        });
        if (server != null) {
            server.welcome(all);
        }
        addresses.forEach((peer, address) -> {
            if (!links.containsKey(peer)) {
                PeerLink link = new PeerLink(self, peer, address, refusals, () -> reportIfDown(peer));
                links.put(peer, link);
                if (server != null) {
                    link.start();
                }
            }
        });
    }

    @Override
    public void joinFrom(@Nullable PeerAddress address) {
        self.handshake().joinFrom(address == null ? "" : address.toString());
    }

    @Override
    public @Nullable String certificateWarning() {
        MutualTls tls = self.tls();
        return tls == null ? null : tls.warning();
    }

    @Override
    public synchronized void start(InboundHandler handler) {
        if (closed || server != null) {
            throw new IllegalStateException(closed ? "closed" : "started already");
        }
        self.handshake().knownDisks(handler::knownDisk);
        InetSocketAddress address;
        try {
            address = self.addresses().toListenOn();
            server = new PeerServer(self, address, links, handler, this::reportIfDown);
        } catch (RuntimeException e) {
            closeAndWait();
            throw e;
        }
        if (settings.security() == null && settings.allowInsecure()) {
            log.warn(
                    "{} speaks plain text with its peers, also over networks (raftify.transport.allow-insecure=true):"
                            + " whoever reaches its port {} can read and change the replicated state",
                    settings.nodeId(),
                    address.getPort());
        }
        links.values().forEach(PeerLink::start);
    }

    @Override
    public void awaitCallers(CompletableFuture<?> enough) {
        PeerServer listening = server;
        if (listening != null) {
            listening.awaitCallers(enough);
        }
    }

    @Override
    public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException("the timeout must be greater than zero, but is " + timeout);
        }
        OutgoingCall call = new OutgoingCall(
                kind, payload, TransportLimits.costOf(payload.size()), System.nanoTime() + timeout.toNanos(), callback);
        PeerLink link = links.get(peer);
        if (link == null) {
            String why = peer.equals(settings.nodeId()) ? " is this member itself" : " is not among the peers";
            TransportThreads.run(self.threads().nextLoop(), () -> call.failed(CallFailure.Kind.NOT_SENT, peer + why));
        } else {
            link.call(call);
        }
    }

    @Override
    public boolean isBackedUp(String peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isBackedUp();
    }

    @Override
    public boolean connected(String peer) {
        PeerLink link = links.get(peer);
        return link != null && link.connection().connected();
    }

    @Override
    public CompletableFuture<Boolean> failsToConnect(String peer) {
        PeerLink link = links.get(peer);
        // The first attempt may have begun before the peer was listening.
        return link == null
                ? CompletableFuture.completedFuture(true)
                : link.failsToConnect()
                        .thenCompose(
                                failed -> failed ? link.failsToConnect() : CompletableFuture.completedFuture(false));
    }

    @Override
    public boolean appearsDown(String peer) {
        PeerLink link = links.get(peer);
        PeerServer listening = server;
        return link != null && link.isUnreachable() && listening != null && !listening.hasStreamFrom(peer);
    }

    @Override
    public void onPeerDown(Runnable action) {
        onPeerDown = action;
    }

    private void reportIfDown(String peer) {
        if (appearsDown(peer)) {
            onPeerDown.run();
        }
    }

    @Override
    public PeerConnection connection(String peer) {
        PeerLink link = links.get(peer);
        return link != null ? link.connection() : PeerConnection.UNKNOWN;
    }

    /**
     * Returns when everything has ended, after a few seconds at most; at once when a handler or callback calls it, since
     * it might wait for its own thread.
     */
    @Override
    public void close() {
        if (TransportThreads.isLoop(Thread.currentThread())) {
            DaemonThreads.named("raftify-" + settings.nodeId() + "-close")
                    .newThread(this::closeAndWait)
                    .start();
        } else {
            closeAndWait();
        }
    }

    private synchronized void closeAndWait() {
        if (closed) {
            return;
        }
        closed = true;
        links.values().forEach(PeerLink::close);
        if (server != null) {
            server.close();
        }
        self.threads().close();
    }
}
