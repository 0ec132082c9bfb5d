package io.raftify.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.CallResponse;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.node.RaftException;
import io.raftify.replication.JsonCalls;
import io.raftify.replication.RemoteCommandException;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.call.CallProgress;
import io.raftify.replication.outcome.BusinessExceptions;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Calls of replicated beans. What each status means stands in {@code raft_service.proto}. */
class BeanService extends RaftServiceGrpc.RaftServiceImplBase {

    /** Of a status, which travels among the headers: these have 8 KiB, and a character may take 9 bytes. */
    private static final int LONGEST_MESSAGE = 500;

    static final boolean SECURED = ClassUtils.isPresent(
            "org.springframework.security.core.context.SecurityContextHolder", BeanService.class.getClassLoader());

    private final JsonCalls calls;

    BeanService(JsonCalls calls) {
        this.calls = calls;
    }

    @Override
    public void call(CallRequest request, StreamObserver<CallResponse> caller) {
        answer(
                caller,
                () -> response(true, () -> calls.command(request.getName(), request.getArguments(), request.getKey())));
    }

    @Override
    public void query(CallRequest request, StreamObserver<CallResponse> caller) {
        answer(caller, () -> response(false, () -> calls.query(request.getName(), request.getArguments())));
    }

    private static CallResponse response(boolean command, Callable<String> call) throws Exception {
        CallProgress progress = CallProgress.track();
        try (progress) {
            return CallResponse.newBuilder().setResult(call.call()).build();
        } catch (RuntimeException failed) {
            if (progress.succeeded()) {
                throw described(
                                Status.DATA_LOSS,
                                (command ? "The command was applied" : "The query succeeded")
                                        + ", but its result cannot be converted to JSON: " + failed)
                        .asRuntimeException();
            }
            // These statuses mean "not applied", which is false after @PostAuthorize or a denial inside the command.
            Status denied = SECURED && !(command && progress.started()) ? SecurityStatus.of(failed) : null;
            throw denied == null ? failed : described(denied, failed.toString()).asRuntimeException();
        }
    }

    final <T> void answer(StreamObserver<T> caller, Callable<T> work) {
        T answer;
        try {
            answer = work.call();
        } catch (Exception failed) {
            caller.onError(status(failed).asRuntimeException());
            return;
        }
        caller.onNext(answer);
        caller.onCompleted();
    }

    /** What the caller is told of a request that has no answer. */
    Status status(Exception failed) {
        if (failed instanceof StatusRuntimeException known) {
            return known.getStatus();
        }
        if (failed instanceof RemoteCommandException thrown) {
            return thrown(thrown.originalType(), thrown.originalMessage());
        }
        if (!(failed instanceof RaftException)) {
            return thrown(BusinessExceptions.typeName(failed), failed.getMessage());
        }
        boolean forGood = failed instanceof UnsupportedArgumentException
                || failed instanceof ProposalTooLargeException
                || failed instanceof IdempotencyKeyReusedException;
        return described(
                forGood
                        ? Status.INVALID_ARGUMENT
                        : failed instanceof OutcomeUnknownException ? Status.UNAVAILABLE : Status.ABORTED,
                String.valueOf(failed.getMessage()));
    }

    private static Status thrown(String type, @Nullable String message) {
        return described(Status.FAILED_PRECONDITION, message == null ? type : type + ": " + message);
    }

    private static Status described(Status status, String message) {
        return status.withDescription(
                message.length() > LONGEST_MESSAGE ? message.substring(0, LONGEST_MESSAGE) + "…" : message);
    }
}
