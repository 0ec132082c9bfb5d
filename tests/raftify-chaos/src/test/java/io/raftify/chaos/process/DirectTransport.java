package io.raftify.chaos.process;

import com.google.protobuf.ByteString;
import io.raftify.member.ConnectedTransport;
import io.raftify.transport.CallFailure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Delivers calls between members in one JVM, so that thousands of starts need no ports. */
final class DirectTransport extends ConnectedTransport {

    private static final Executor ANSWERS = Executors.newCachedThreadPool();

    private final String self;
    private final Map<String, InboundHandler> network;

    DirectTransport(String self, Map<String, InboundHandler> network) {
        this.self = self;
        this.network = network;
    }

    @Override
    public void start(InboundHandler handler) {
        network.put(self, handler);
    }

    @Override
    public boolean connected(String peer) {
        return network.containsKey(peer);
    }

    @Override
    public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
        CompletableFuture<Runnable> outcome = new CompletableFuture<>();
        CompletableFuture<Void> unused = outcome.completeOnTimeout(
                        failure(callback, CallFailure.Kind.TIMED_OUT, "no answer"),
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS)
                .thenAccept(ANSWERS::execute);
        InboundHandler handler = network.get(peer);
        if (handler == null) {
            outcome.complete(failure(callback, CallFailure.Kind.NOT_SENT, peer + " is not running"));
            return;
        }
        handler.receive(self, kind, payload, new Responder() {
            @Override
            public void answer(ByteString answer) {
                outcome.complete(() -> callback.complete(answer, null));
            }

            @Override
            public void refuse(String reason) {
                outcome.complete(failure(callback, CallFailure.Kind.REFUSED, reason));
            }
        });
    }

    private static Runnable failure(Callback callback, CallFailure.Kind kind, String message) {
        return () -> callback.complete(null, new CallFailure(kind, message));
    }

    @Override
    public void close() {
        network.remove(self);
    }
}
