package io.raftify.service;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftify.client.Protocol;
import org.jspecify.annotations.NullMarked;

/** Tells a unary call whether its request has {@link Protocol#OPERATOR}. The header states an intention, and grants no access. */
@NullMarked
final class OperatorHeader implements ServerInterceptor {

    private static final Context.Key<Boolean> PRESENT = Context.keyWithDefault(Protocol.OPERATOR.name(), false);

    /** Whether the request that this thread serves has the header. */
    static boolean isPresent() {
        return PRESENT.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return headers.containsKey(Protocol.OPERATOR)
                ? Contexts.interceptCall(Context.current().withValue(PRESENT, true), call, headers, next)
                : next.startCall(call, headers);
    }
}
