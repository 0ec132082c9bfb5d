package io.raftify.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import org.jspecify.annotations.Nullable;

/** Names the expected cluster in every request on a connection, and ends a response that comes from another one. */
final class Greetings implements ClientInterceptor {

    /** Marks a request that asks only for the member's report. */
    static final CallOptions.Key<Boolean> PING = CallOptions.Key.createWithDefault("raftify-ping", false);

    private final Connection connection;
    private final ClusterBinding cluster;

    Greetings(Connection connection, ClusterBinding cluster) {
        this.connection = connection;
        this.cluster = cluster;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                headers.put(
                        Protocol.CLIENT,
                        cluster.expected().toBuilder()
                                .setPing(options.getOption(PING))
                                .build());
                super.start(new Response<>(listener, this), headers);
            }
        };
    }

    private final class Response<A> extends SimpleForwardingClientCallListener<A> {

        private final ClientCall<?, A> call;
        private final Pulse link = connection.link();
        private @Nullable String refusal;
        private boolean greeted;

        Response(ClientCall.Listener<A> listener, ClientCall<?, A> call) {
            super(listener);
            this.call = call;
        }

        /** The member checks the request itself, unless that was sent before the client knew its cluster. */
        @Override
        public void onHeaders(Metadata headers) {
            greeted = true;
            refusal = connection.greeted(link, headers.get(Protocol.MEMBER));
            if (refusal == null) {
                super.onHeaders(headers);
            } else {
                call.cancel(refusal, null);
            }
        }

        @Override
        public void onMessage(A message) {
            if (refusal == null) {
                super.onMessage(message);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!greeted && trailers.containsKey(Protocol.MEMBER)) {
                refusal = connection.greeted(link, trailers.get(Protocol.MEMBER));
            } else if (!greeted && status.getCode() == Code.UNAVAILABLE) {
                connection.unreachable(link, Connection.describe(status));
            } else if (!greeted) {
                connection.turnedAway(link, status);
            }
            Status refused = status.getCode() == Code.ABORTED ? Status.ABORTED : Status.UNAVAILABLE;
            super.onClose(refusal == null ? status : refused.withDescription(refusal), trailers);
        }
    }
}
