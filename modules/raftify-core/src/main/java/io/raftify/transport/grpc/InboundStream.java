package io.raftify.transport.grpc;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.raftify.transport.MemberTransport.InboundHandler;
import io.raftify.transport.MemberTransport.Responder;
import io.raftify.transport.grpc.wire.Answer;
import io.raftify.transport.grpc.wire.Call;
import io.raftify.transport.grpc.wire.Frame;
import io.raftify.transport.grpc.wire.Hello;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream that a peer has opened to this member: checks who it is, hands its calls to the handler in their order,
 * and carries the answers back. gRPC calls the listener's methods one at a time; answers come from any thread.
 */
final class InboundStream extends ServerCall.Listener<Frame> {

    private static final Logger log = LoggerFactory.getLogger(GrpcMemberTransport.class);

    /** A caller that names no time or a very long one does not keep its place for longer. */
    private static final long LONGEST_NANOS = 600_000_000_000L;

    /** How often a stream that is not read looks for calls that were given up. */
    private static final long GIVEN_UP_MILLIS = 50;

    private final ServerCall<Frame, Frame> stream;
    private final PeerServer server;
    private final LocalMember member;
    private final TransportLimits limits;
    private final InboundHandler handler;
    private final @Nullable SocketAddress address;
    private final Remote remote;
    private final EventLoop loop;

    // written once, before the first call is read
    private volatile @Nullable String peer;
    private volatile int peerTakesBytes;

    /** Held while the handler has a call; never taken by answers, which may come from under locks of the handler's. */
    private final Object delivery = new Object();

    // guarded by lock, as is all writing to stream
    private final Object lock = new Object();
    private final Set<InboundCall> open = new HashSet<>();
    private long openBytes;
    /** The calls of the last frame that the handler has not been given yet. */
    private final Queue<Call> undelivered = new ArrayDeque<>();
    /** The answers that the loop is about to send. */
    private final Frame.Builder unsent = Frame.newBuilder();

    private long unsentBytes;
    /** Of answers that were given since the peer last had room for more. */
    private long unreadBytes;

    private boolean paused;
    private volatile boolean ended;
    private boolean looksForGivenUp;

    InboundStream(ServerCall<Frame, Frame> stream, PeerServer server, LocalMember member, InboundHandler handler) {
        this.stream = stream;
        this.server = server;
        this.member = member;
        this.limits = member.limits();
        this.handler = handler;
        this.address = stream.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        this.remote = Remote.of(address);
        this.loop = member.threads().ownLoop();
    }

    @Override
    public void onMessage(Frame frame) {
        String name = peer;
        if (name == null && frame.hasHello()) {
            greetedBy(frame.getHello());
        } else if (name != null && frame.getCallsCount() > 0) {
            synchronized (lock) {
                undelivered.addAll(frame.getCallsList());
            }
            deliverAll();
        } else {
            refuse(
                    name == null ? remote.host() : name + " at " + remote.host(),
                    Status.INVALID_ARGUMENT.withDescription(
                            name == null
                                    ? "the first frame must be a greeting of raftify's protocol"
                                    : "a frame that is no call of raftify's protocol"));
        }
    }

    private void greetedBy(Hello hello) {
        // Nothing more is read of it before that is decided.
        server.greetedBy(hello, address, refusal -> {
            if (refusal == null) {
                welcome(hello);
            } else if (!ended) {
                // else it was of a process that has been restarted since: nothing to speak of
                refuse(remote.host() + " (calls itself " + ForeignText.printable(hello.getNodeId()) + ")", refusal);
            }
        });
    }

    private void refuse(String who, Status why) {
        server.refused(remote, who, why);
        end(why);
    }

    private void welcome(Hello hello) {
        String name = hello.getNodeId();
        synchronized (lock) {
            if (ended) {
                return;
            }
        }
        peerTakesBytes = Math.min(hello.getMaxPayloadBytes(), limits.maxPayloadBytes());
        peer = name;
        // before the peer hears of it, and sends what only peers may send
        server.welcomed(name, this, address);
        log.debug("{} has connected from {}", name, remote.host());
        synchronized (lock) {
            if (ended) {
                // meanwhile, perhaps before the server knew it
                server.ended(name, this);
                return;
            }
            stream.sendHeaders(new Metadata());
            stream.sendMessage(member.handshake().to(name));
            stream.request(1);
        }
    }

    /** Runs on one thread at a time: the one that brought the frame, or after a pause the loop. */
    private void deliverAll() {
        String name = Objects.requireNonNull(peer, "it has greeted");
        for (Call call = nextCall(); call != null; call = nextCall()) {
            InboundCall inbound = new InboundCall(call);
            synchronized (lock) {
                open.add(inbound);
                openBytes += inbound.cost;
            }
            synchronized (delivery) {
                if (!ended) {
                    deliver(name, call, inbound);
                }
            }
        }
    }

    private void deliver(String name, Call call, InboundCall inbound) {
        try {
            handler.receive(name, call.getKind(), call.getPayload(), inbound);
        } catch (RuntimeException e) {
            log.error("{} failed on a call of kind {} from {}", member.nodeId(), call.getKind(), name, e);
            if (!inbound.answered.get()) {
                inbound.refuse(
                        member.nodeId() + " failed on the call: " + e.getClass().getName());
            }
        }
    }

    private void remove(InboundCall call) {
        if (open.remove(call)) {
            openBytes -= call.cost;
        }
    }

    /** The peer's next call is read only if there is room for it: TCP then holds the peer back. */
    private @Nullable Call nextCall() {
        synchronized (lock) {
            if (ended || pauseIfFull()) {
                return null;
            }
            if (!undelivered.isEmpty()) {
                return undelivered.remove();
            }
        }
        stream.request(1); // Not under the lock: gRPC may deliver the next frame within this call.
        return null;
    }

    private boolean pauseIfFull() {
        paused = open.size() >= limits.maxOpenCalls()
                || openBytes >= limits.maxOpenBytes()
                // so that no call is read whose answer might find no room
                || !fits(peerTakesBytes);
        if (paused && !looksForGivenUp) {
            looksForGivenUp = true;
            loop.schedule(this::forgetGivenUp, GIVEN_UP_MILLIS, TimeUnit.MILLISECONDS);
        }
        return paused;
    }

    private void resume() {
        if (paused && !ended && !pauseIfFull()) {
            onLoop(this::deliverAll);
        }
    }

    /** A step that fails ends the stream, as it does within gRPC's callbacks: otherwise the stream would look alive and stand still. */
    private void onLoop(Runnable step) {
        TransportThreads.run(loop, () -> {
            try {
                step.run();
            } catch (RuntimeException | Error failed) {
                end(Status.INTERNAL.withDescription(
                        member.nodeId() + " failed: " + failed.getClass().getName()));
                throw failed;
            }
        });
    }

    /** Calls that the handler never answers must not close the stream for good: they count until their timeout. */
    private void forgetGivenUp() {
        synchronized (lock) {
            looksForGivenUp = false;
            if (paused) {
                long now = System.nanoTime();
                List.copyOf(open).stream()
                        .filter(call -> now - call.givenUpAt >= 0 && !call.answered.get())
                        .forEach(this::remove);
                resume();
            }
        }
    }

    private boolean fits(int answerBytes) {
        return unsentBytes + unreadBytes + TransportLimits.costOf(answerBytes) <= limits.maxWaitingBytes();
    }

    private void answer(InboundCall call, Answer answer) {
        synchronized (lock) {
            if (ended) {
                return;
            }
            remove(call);
            int size = answer.getPayload().size();
            Answer sent = size == 0 || fits(size) ? answer : call.refusal("too many answers are waiting to be sent");
            int cost = TransportLimits.costOf(sent.getSerializedSize());
            if (!TransportLimits.shareFrame(unsentBytes + cost, peerTakesBytes)) {
                sendAnswers();
            }
            unsent.addAnswers(sent);
            unsentBytes += cost;
            if (unsent.getAnswersCount() == 1) {
                // Those that are given until the loop gets to it share its frame.
                onLoop(this::sendAnswers);
            }
            resume();
        }
    }

    private void sendAnswers() {
        synchronized (lock) {
            if (!ended && unsentBytes > 0) {
                Frame frame = unsent.build();
                unsent.clear();
                unreadBytes += unsentBytes;
                unsentBytes = 0;
                stream.sendMessage(frame);
                onReady();
            }
        }
    }

    @Override
    public void onReady() {
        synchronized (lock) {
            if (stream.isReady()) {
                unreadBytes = 0;
            }
            resume();
        }
    }

    @Override
    public void onHalfClose() {
        end(Status.OK);
    }

    @Override
    public void onCancel() {
        gone();
    }

    @Override
    public void onComplete() {
        gone();
    }

    /** The peer has opened another stream. Nothing of this one reaches the handler once this has returned. */
    void replaced() {
        end(Status.ABORTED.withDescription("replaced by a newer stream of the same member"));
        synchronized (delivery) {
            // The handler does not block, so that waiting for it is short.
        }
    }

    void end(Status why) {
        synchronized (lock) {
            sendAnswers();
            if (!ended) {
                ended = true;
                stream.close(why, new Metadata());
            }
        }
        gone();
    }

    private void gone() {
        synchronized (lock) {
            ended = true;
            paused = false;
            open.clear();
        }
        String name = peer;
        if (name != null) {
            server.ended(name, this);
        }
    }

    /** A call that the handler has, and where its answer goes. */
    private final class InboundCall implements Responder {

        private final long id;
        private final int cost;
        private final long timeoutNanos;
        private final long givenUpAt;
        private final AtomicBoolean answered = new AtomicBoolean();

        InboundCall(Call call) {
            this.id = call.getId();
            this.cost = TransportLimits.costOf(call.getPayload().size());
            long named = Integer.toUnsignedLong(call.getTimeoutMillis()) * 1_000_000;
            this.timeoutNanos = named;
            this.givenUpAt = System.nanoTime() + (named == 0 ? LONGEST_NANOS : Math.min(named, LONGEST_NANOS));
        }

        @Override
        public @Nullable Duration timeout() {
            return timeoutNanos == 0 ? null : Duration.ofNanos(timeoutNanos);
        }

        @Override
        public void answer(ByteString payload) {
            end(
                    payload.size() <= peerTakesBytes
                            ? Answer.newBuilder().setId(id).setPayload(payload).build()
                            : refusal("the answer of " + payload.size()
                                    + " bytes is larger than raftify.transport.max-frame-size, " + peerTakesBytes
                                    + " bytes"));
        }

        @Override
        public void refuse(String reason) {
            end(refusal(reason));
        }

        private Answer refusal(String reason) {
            String shortened = reason.length() <= TransportLimits.LONGEST_REFUSAL
                    ? reason
                    : reason.substring(0, TransportLimits.LONGEST_REFUSAL) + "…";
            return Answer.newBuilder().setId(id).setRefusal(shortened).build();
        }

        private void end(Answer outcome) {
            if (!answered.compareAndSet(false, true)) {
                throw new IllegalStateException("the call has been answered already");
            }
            InboundStream.this.answer(this, outcome);
        }
    }
}
