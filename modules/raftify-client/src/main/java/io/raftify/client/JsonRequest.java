package io.raftify.client;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Metadata;
import io.grpc.Status;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.CallResponse;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.client.wire.RaftServiceGrpc.RaftServiceFutureStub;
import io.raftify.client.wire.Retry;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call of a {@link RaftClient}, in a stream or as a unary call.
 *
 * @param streaming whether it may use a stream
 */
record JsonRequest(Invocation call, @Nullable CallIdentity identity, boolean streaming)
        implements Failover.Request<Answer> {

    private static final Metadata.Key<String> CONTENT_TYPE =
            Metadata.Key.of("content-type", Metadata.ASCII_STRING_MARSHALLER);

    static void probe(Connection member, boolean streaming) {
        if (streaming && !member.refusesStreams()) {
            member.probe(Map.of());
        } else {
            member.ping();
        }
    }

    @Override
    public void probe(Connection member) {
        probe(member, streaming);
    }

    @Override
    public Runnable send(Failover<Answer>.Attempt attempt) {
        return (streaming
                                && CallStream.canShare(call, attempt)
                                && !attempt.member().refusesStreams())
                        || attempt.needsStream()
                ? attempt.member().send(call, Map.of(), attempt)
                : sendUnary(attempt);
    }

    private Runnable sendUnary(Failover<Answer>.Attempt attempt) {
        Retry retry = attempt.markSent();
        if (retry == null) {
            return () -> {};
        }
        CallRequest.Builder request = CallRequest.newBuilder()
                .setName(call.getName())
                .setArguments(call.getJson())
                .setKey(call.getKey())
                .setRetry(retry);
        RaftServiceFutureStub member = RaftServiceGrpc.newFutureStub(
                        attempt.member().channel())
                .withDeadlineAfter(attempt.nanosLeft(), TimeUnit.NANOSECONDS);
        ListenableFuture<CallResponse> response =
                call.getQuery() ? member.query(request.build()) : member.call(request.build());
        Futures.addCallback(
                response,
                new FutureCallback<>() {
                    @Override
                    public void onSuccess(@Nullable CallResponse result) {
                        attempt.succeeded(Answer.newBuilder()
                                .setJson(Objects.requireNonNull(result).getResult())
                                .build());
                    }

                    @Override
                    public void onFailure(Throwable failed) {
                        if (isRejectedForItsSize(failed)) {
                            attempt.tooLarge(
                                    String.valueOf(Status.fromThrowable(failed).getDescription()));
                        } else {
                            attempt.failed(failed, "");
                        }
                    }
                },
                Runnable::run);
        return () -> response.cancel(true);
    }

    /** A response that is too large has the same status, but follows headers, so that its trailers have no content type. */
    private static boolean isRejectedForItsSize(Throwable failure) {
        Metadata trailers = Status.trailersFromThrowable(failure);
        Status status = Status.fromThrowable(failure);
        return trailers != null
                && trailers.containsKey(CONTENT_TYPE)
                && status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                && String.valueOf(status.getDescription()).contains("gRPC message exceeds maximum size");
    }
}
