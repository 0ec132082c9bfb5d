package io.raftify.transport.grpc;

import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import io.raftify.transport.CallFailure;
import io.raftify.transport.OutgoingCall;
import io.raftify.transport.grpc.wire.Answer;
import io.raftify.transport.grpc.wire.Call;
import io.raftify.transport.grpc.wire.Frame;
import io.raftify.transport.grpc.wire.Hello;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer with the one stream on it: greets, then carries calls there and answers back. Confined to
 * the link's event loop, which is also the connection's.
 */
final class OutgoingStream extends ClientCall.Listener<Frame> {

    private final String peer;
    private final EventLoop loop;
    private final Handshake handshake;
    private final PeerLink link;
    private final ManagedChannel channel;
    private final ClientCall<Frame, Frame> stream;

    // by their ids, in which their order is
    private final Map<Long, OutgoingCall> waiting = new LinkedHashMap<>();
    private final Map<Long, OutgoingCall> written = new HashMap<>();
    private @Nullable Future<?> timeout;
    private long lastId;
    private int peerTakesBytes;
    private boolean greeted;
    private boolean ended;

    /** Has a channel of its own, so that name, key and trust are looked up anew for each connection. */
    OutgoingStream(
            LocalMember member,
            String peer,
            InetSocketAddress address,
            ChannelCredentials credentials,
            EventLoop loop,
            PeerLink link) {
        this.peer = peer;
        this.loop = loop;
        this.handshake = member.handshake();
        this.link = link;
        this.channel = NettyChannelBuilder.forAddress(address, credentials)
                .channelType(NioSocketChannel.class)
                .eventLoopGroup(loop)
                .directExecutor()
                .offloadExecutor(member.threads().dialling())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, TransportLimits.CONNECT_MILLIS)
                .keepAliveTime(TransportLimits.KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(TransportLimits.KEEP_ALIVE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .flowControlWindow(TransportLimits.FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(member.limits().maxMessageBytes())
                .disableRetry()
                .disableServiceConfigLookUp()
                .build();
        this.stream = channel.newCall(
                FrameMarshaller.EXCHANGE, CallOptions.DEFAULT.withOnReadyThreshold(TransportLimits.ON_READY_THRESHOLD));
    }

    void open() {
        timeout = loop.schedule(
                () -> end(DialFailure.unreachable(
                        "no greeting from " + peer + " within " + TransportLimits.HANDSHAKE_MILLIS + " ms")),
                TransportLimits.HANDSHAKE_MILLIS,
                TimeUnit.MILLISECONDS);
        stream.start(this, new Metadata());
        stream.sendMessage(handshake.to(peer));
        stream.request(1);
    }

    /** Whether the peer has been checked, so that it may be sent calls. */
    boolean greeted() {
        return greeted;
    }

    void send(OutgoingCall call) {
        long remaining = call.remainingNanos();
        if (remaining <= 0) {
            notSent(call, "the time for a call to " + peer + " was over before it was sent");
        } else if (call.payload().size() > peerTakesBytes) {
            notSent(
                    call,
                    "the message of " + call.payload().size() + " bytes is larger than " + peer + " takes, "
                            + peerTakesBytes
                            + " bytes; raftify.transport.max-frame-size should be the same everywhere");
        } else {
            long id = ++lastId;
            waiting.put(id, call);
            call.timeout(loop.schedule(() -> timedOut(id), remaining, TimeUnit.NANOSECONDS));
            // After the calls that the loop has been given already, so that they share a frame.
            loop.execute(this::writeWaiting);
        }
    }

    private void notSent(OutgoingCall call, String why) {
        link.written(call);
        call.failed(CallFailure.Kind.NOT_SENT, why);
    }

    private void writeWaiting() {
        while (!waiting.isEmpty() && stream.isReady()) {
            Frame.Builder frame = Frame.newBuilder();
            long cost = 0;
            for (var all = waiting.entrySet().iterator(); all.hasNext(); ) {
                Map.Entry<Long, OutgoingCall> next = all.next();
                cost += next.getValue().cost();
                if (frame.getCallsCount() > 0 && !TransportLimits.shareFrame(cost, peerTakesBytes)) {
                    break;
                }
                add(frame, next.getKey(), next.getValue());
                all.remove();
            }
            stream.sendMessage(frame.build());
        }
    }

    private void add(Frame.Builder frame, long id, OutgoingCall call) {
        long remainingMillis = Math.max(0, call.remainingNanos()) / 1_000_000 + 1;
        frame.addCalls(Call.newBuilder()
                .setId(id)
                .setKind(call.kind())
                .setPayload(call.payload())
                .setTimeoutMillis((int) Math.min(Integer.MAX_VALUE, remainingMillis)));
        written.put(id, call);
        call.handedOver();
        link.written(call);
    }

    private void timedOut(long id) {
        OutgoingCall unsent = waiting.remove(id);
        OutgoingCall unanswered = written.remove(id);
        if (unsent != null) {
            notSent(unsent, peer + " did not take the calls before this one in time, so it was not sent");
        } else if (unanswered != null) {
            unanswered.failed(CallFailure.Kind.TIMED_OUT, peer + " did not answer in time");
        }
    }

    @Override
    public void onReady() {
        onLoop(this::writeWaiting);
    }

    @Override
    public void onMessage(Frame frame) {
        onLoop(() -> received(frame));
    }

    private void received(Frame frame) {
        if (ended) {
            return;
        }
        if (greeted && frame.getAnswersCount() > 0) {
            frame.getAnswersList().forEach(this::answered);
        } else if (!greeted && frame.hasHello()) {
            greetedBy(frame.getHello());
        } else {
            end(DialFailure.refused("what answers there does not speak raftify's protocol"));
            return;
        }
        stream.request(1);
    }

    private void greetedBy(Hello hello) {
        Status refusal =
                handshake.refusalOfDialled(peer, hello, stream.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        if (refusal != null) {
            end(DialFailure.of(refusal));
            return;
        }
        greeted = true;
        peerTakesBytes = hello.getMaxPayloadBytes();
        cancelTimeout();
        link.greeted(hello.getIncarnation());
    }

    private void answered(Answer answer) {
        OutgoingCall call = written.remove(answer.getId());
        if (call == null) {
            return; // it has timed out, and was told so
        }
        switch (answer.getOutcomeCase()) {
            case PAYLOAD -> call.answered(answer.getPayload());
            case REFUSAL ->
                call.failed(
                        CallFailure.Kind.REFUSED,
                        peer + " refused the call: " + ForeignText.printable(answer.getRefusal()));
            case OUTCOME_NOT_SET -> call.failed(CallFailure.Kind.UNKNOWN, peer + " sent an answer without an outcome");
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        onLoop(() -> {
            if (status.isOk()) {
                ended(DialFailure.unreachable(peer + " ended the stream"));
            } else {
                ended(greeted ? DialFailure.of(status) : DialFailure.beforeGreeting(status));
            }
        });
    }

    /** Ends stream and connection from this side. */
    void end(DialFailure why) {
        if (!ended) {
            // first: cancelling may call onClose at once, with a reason that says less
            ended(why);
            stream.cancel(why.text(), null);
        }
    }

    private void ended(DialFailure why) {
        if (ended) {
            return;
        }
        ended = true;
        cancelTimeout();
        channel.shutdownNow();
        String text = "the stream to " + peer + " broke: " + why.text();
        written.values().forEach(call -> call.failed(CallFailure.Kind.UNKNOWN, text));
        written.clear();
        waiting.values().forEach(call -> notSent(call, text));
        waiting.clear();
        link.ended(why, greeted);
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    /** gRPC calls back on the connection's loop, which is this one, but does not promise it for a failed connection. */
    private void onLoop(Runnable action) {
        if (loop.inEventLoop()) {
            action.run();
        } else {
            TransportThreads.run(loop, action);
        }
    }
}
