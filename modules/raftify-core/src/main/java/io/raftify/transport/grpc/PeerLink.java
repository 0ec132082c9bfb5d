package io.raftify.transport.grpc;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.raftify.node.PeerAddress;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport.PeerConnection;
import io.raftify.transport.OutgoingCall;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's side towards one peer: keeps a stream to it open and takes the calls for it. Calls come in from any
 * thread; everything else is confined to one event loop, so that there are no locks and calls keep their order.
 */
final class PeerLink {

    private static final Logger log = LoggerFactory.getLogger(GrpcMemberTransport.class);

    private final LocalMember member;
    private final String peer;
    private final PeerAddress address;
    private final RefusalLog refusals;
    private final Runnable onUnreachable;
    private final EventLoop loop;

    private final AtomicLong waitingBytes = new AtomicLong();
    private volatile PeerConnection connection;
    private volatile boolean unreachable;

    private final SoleProcess sole;
    private @Nullable OutgoingStream stream;
    private @Nullable Future<?> nextDial;

    /** Completes with whether the current or next connection attempt failed. */
    private CompletableFuture<Boolean> attempt = new CompletableFuture<>();

    private long greetedAt;
    private boolean saidWaiting;
    private boolean closed;

    PeerLink(LocalMember member, String peer, PeerAddress address, RefusalLog refusals, Runnable onUnreachable) {
        this.member = member;
        this.peer = peer;
        this.address = address;
        this.refusals = refusals;
        this.onUnreachable = onUnreachable;
        this.loop = member.threads().nextLoop();
        this.connection = new PeerConnection(address.toString(), false, "not tried yet");
        this.sole = new SoleProcess(peer, address);
    }

    void start() {
        loop.execute(this::dial);
    }

    PeerAddress address() {
        return address;
    }

    PeerConnection connection() {
        return connection;
    }

    /** Whether the last attempt to connect found nobody. A broken stream alone is no such attempt. */
    boolean isUnreachable() {
        return unreachable;
    }

    void call(OutgoingCall call) {
        int size = call.payload().size();
        TransportLimits limits = member.limits();
        if (size > limits.maxPayloadBytes()) {
            fail(
                    call,
                    "the message of " + size + " bytes for " + peer
                            + " is larger than raftify.transport.max-frame-size, " + limits.maxPayloadBytes()
                            + " bytes");
            return;
        }
        long waiting = waitingBytes.addAndGet(call.cost());
        if (waiting > limits.maxWaitingBytes()) {
            written(call);
            fail(
                    call,
                    "too much is waiting to be sent to " + peer + " already: " + (waiting - call.cost()) + " of "
                            + limits.maxWaitingBytes() + " bytes");
            return;
        }
        TransportThreads.run(loop, () -> send(call));
    }

    boolean isBackedUp() {
        return waitingBytes.get() >= member.limits().maxWaitingBytes() / 2;
    }

    /** On a thread that is not the caller's. */
    private void fail(OutgoingCall call, String why) {
        TransportThreads.run(loop, () -> call.failed(CallFailure.Kind.NOT_SENT, why));
    }

    private void send(OutgoingCall call) {
        if (stream != null && stream.greeted()) {
            stream.send(call);
        } else {
            written(call);
            call.failed(
                    CallFailure.Kind.NOT_SENT,
                    closed ? member.nodeId() + " is stopped" : peer + " is not connected: " + connection.lastError());
        }
    }

    /** The call no longer waits to be written, since it was, or never will be. */
    void written(OutgoingCall call) {
        waitingBytes.addAndGet(-call.cost());
    }

    /**
     * A process calls here by the peer's name. That is the peer after a restart, and then the stream to the earlier process
     * is dead; or there are two of them, which the peer's address tells: whoever answers there is the peer.
     *
     * @param decision gets null if the process is welcome, or why it is not; the latter also later on
     */
    void called(long incarnation, Consumer<@Nullable Status> decision) {
        TransportThreads.run(loop, () -> {
            if (sole.isInDoubt(incarnation, decision) && stream != null) {
                stream.end(DialFailure.unreachable(peer + " has been restarted"));
            }
        });
    }

    CompletableFuture<Boolean> failsToConnect() {
        CompletableFuture<Boolean> failed = new CompletableFuture<>();
        TransportThreads.run(loop, () -> {
            if (closed || connection.connected()) {
                failed.complete(closed);
                return;
            }
            CompletableFuture<Void> unused = attempt.thenAccept(failed::complete);
            if (nextDial != null && nextDial.cancel(false)) {
                dial();
            }
        });
        return failed;
    }

    private void endAttempt(boolean failed) {
        CompletableFuture<Boolean> ended = attempt;
        attempt = new CompletableFuture<>();
        ended.complete(failed);
    }

    private void dial() {
        nextDial = null;
        if (!closed) {
            member.threads().dialling().execute(this::prepare);
        }
    }

    /** On another thread, since looking up a name and reading certificates may take long. */
    private void prepare() {
        try {
            List<InetAddress> found = member.addresses().toDial(address.host());
            // A name may stand for several addresses, of which one works: each attempt takes any of them.
            InetAddress any = found.get(ThreadLocalRandom.current().nextInt(found.size()));
            InetSocketAddress chosen = new InetSocketAddress(any, address.port());
            ChannelCredentials credentials = member.tls() == null
                    ? InsecureChannelCredentials.create()
                    : member.tls().clientCredentials();
            TransportThreads.run(loop, () -> open(chosen, credentials));
        } catch (DialFailure failure) {
            TransportThreads.run(loop, () -> notReached(failure));
        } catch (RuntimeException failure) {
            TransportThreads.run(loop, () -> notDialled(failure));
        }
    }

    private void open(InetSocketAddress chosen, ChannelCredentials credentials) {
        if (closed) {
            return;
        }
        try {
            stream = new OutgoingStream(member, peer, chosen, credentials, loop, this);
        } catch (RuntimeException failure) {
            notDialled(failure);
            return;
        }
        // may end at once
        stream.open();
    }

    private void notDialled(RuntimeException failure) {
        log.debug("{} could not dial {} at {}", member.nodeId(), peer, address, failure);
        notReached(DialFailure.refused("no connection can be set up (" + failure + "); check the address"));
    }

    /** The peer has answered, and is the right one. */
    void greeted(long incarnation) {
        sole.answers(incarnation);
        saidWaiting = false;
        unreachable = false;
        greetedAt = System.nanoTime();
        connection = new PeerConnection(address.toString(), true, null);
        endAttempt(false);
        log.info("{} is connected to {} at {}", member.nodeId(), peer, address);
    }

    /** The stream has ended, and every call given to it. */
    void ended(DialFailure why, boolean wasGreeted) {
        stream = null;
        if (!wasGreeted) {
            notReached(why);
            return;
        }
        if (!closed && !why.refusal()) {
            log.info("{} lost the connection to {} at {}: {}", member.nodeId(), peer, address, why.text());
            saidWaiting = true;
        }
        sole.gone();
        // The next attempt shows whether the peer is down. A stream that keeps breaking must not cause a busy loop.
        boolean lasted =
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - greetedAt) > TransportLimits.SHORTEST_PAUSE_MILLIS;
        failed(why, lasted && !why.refusal());
    }

    private void notReached(DialFailure why) {
        sole.doesNotAnswer();
        unreachable = !closed && !why.refusal();
        failed(why, false);
        if (unreachable) {
            onUnreachable.run();
        }
    }

    private void failed(DialFailure why, boolean redialAtOnce) {
        if (closed) {
            return;
        }
        connection = new PeerConnection(address.toString(), false, why.text());
        if (why.refusal()) {
            refusals.report(peer, member.nodeId() + " cannot use " + peer + " at " + address + ": " + why.text());
        } else if (!saidWaiting) {
            saidWaiting = true;
            log.info("{} waits for {} at {}: {}", member.nodeId(), peer, address, why.text());
        } else {
            log.debug("{} still waits for {} at {}: {}", member.nodeId(), peer, address, why.text());
        }
        // by chance, so that members do not keep in step
        long delay = ThreadLocalRandom.current()
                .nextLong(TransportLimits.SHORTEST_PAUSE_MILLIS, TransportLimits.LONGEST_PAUSE_MILLIS);
        nextDial = loop.schedule(this::dial, redialAtOnce ? 0 : delay, TimeUnit.MILLISECONDS);
        endAttempt(true);
    }

    void close() {
        TransportThreads.run(loop, () -> {
            closed = true;
            DialFailure stopped = DialFailure.unreachable(member.nodeId() + " is stopped");
            if (stream != null) {
                stream.end(stopped);
            }
            connection = new PeerConnection(address.toString(), false, stopped.text());
            endAttempt(true);
        });
    }
}
