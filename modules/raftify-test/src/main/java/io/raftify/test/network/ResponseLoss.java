package io.raftify.test.network;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftify.client.wire.Answers;
import io.raftify.replication.ClientCustomizer;
import java.util.Map;
import java.util.Random;

/** Drops a share of the frames that answer a client's calls. TCP loses data only with its connection, so the stream breaks too. */
public final class ResponseLoss implements ClientCustomizer, ClientInterceptor {

    private Random random = new Random(0);
    private double share;
    private long lost;

    public synchronized void set(double share, long seed) {
        this.share = share;
        this.random = new Random(seed);
    }

    /** How many responses were dropped so far. */
    public synchronized long lost() {
        return lost;
    }

    private synchronized boolean loses(Answers frame) {
        boolean loses = frame.getAnswersCount() > 0 && random.nextDouble() < share;
        lost += loses ? frame.getAnswersCount() : 0;
        return loses;
    }

    @Override
    public Map<String, String> headers() {
        return Map.of();
    }

    @Override
    public void customize(ManagedChannelBuilder<?> channel) {
        channel.intercept(this);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        // Cancelling the context is safe beside a concurrent send; cancelling the call is not.
        CancellableContext stream = Context.current().withCancellation();
        Context outer = stream.attach();
        ClientCall<Q, A> call = next.newCall(method, options);
        stream.detach(outer);
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new Losing<>(listener, stream), headers);
            }
        };
    }

    private final class Losing<A> extends SimpleForwardingClientCallListener<A> {

        private final CancellableContext stream;
        private boolean broken;

        Losing(ClientCall.Listener<A> listener, CancellableContext stream) {
            super(listener);
            this.stream = stream;
        }

        @Override
        public void onMessage(A message) {
            broken = broken || (message instanceof Answers frame && loses(frame));
            if (broken) {
                stream.close();
            } else {
                super.onMessage(message);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            stream.close();
            super.onClose(
                    broken ? Status.UNAVAILABLE.withDescription("The test dropped a response") : status, trailers);
        }
    }
}
