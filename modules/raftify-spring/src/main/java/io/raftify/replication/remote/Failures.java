package io.raftify.replication.remote;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftify.client.Protocol;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Failure;
import io.raftify.client.wire.Invocation;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.node.RaftException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.RemoteCommandException;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.outcome.BusinessExceptions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Maps exceptions to the statuses that {@code raft_service.proto} describes. */
public final class Failures {

    /** A status travels in the headers, which have 8 KiB, and a character may take 9 bytes. */
    private static final int LONGEST_DESCRIPTION = 500;

    private static final int LONGEST_MESSAGE = 2000;

    private Failures() {}

    public static Status status(Throwable failure) {
        if (failure instanceof StatusRuntimeException known) {
            return known.getStatus();
        }
        if (failure instanceof RemoteCommandException thrown) {
            return thrown(thrown.originalType(), thrown.originalMessage());
        }
        return failure instanceof RaftException known
                ? described(status(known), String.valueOf(known.getMessage()))
                : thrown(BusinessExceptions.typeName(failure), failure.getMessage());
    }

    private static Status status(RaftException failure) {
        if (failure instanceof UnsupportedArgumentException
                || failure instanceof ProposalTooLargeException
                || failure instanceof IdempotencyKeyReusedException) {
            return Status.INVALID_ARGUMENT;
        }
        return failure instanceof OutcomeUnknownException ? Status.UNAVAILABLE : Status.ABORTED;
    }

    private static Status thrown(String type, @Nullable String message) {
        return described(Status.FAILED_PRECONDITION, message == null ? type : type + ": " + message);
    }

    public static Status described(Status status, String message) {
        return status.withDescription(shortened(message, LONGEST_DESCRIPTION));
    }

    /** The status of a call whose method succeeded. */
    public static Status undeliverable(boolean query, String why) {
        return described(
                Status.DATA_LOSS,
                (query ? "The query succeeded" : "The command was applied") + ", but its result " + why);
    }

    public static Answer answer(long id, Status status) {
        return answer(id, status, "", Objects.requireNonNullElse(status.getDescription(), ""));
    }

    public static Answer answer(long id, RaftException failure) {
        return answer(id, status(failure), failure.getClass().getSimpleName(), String.valueOf(failure.getMessage()));
    }

    /** Answers a command that has passed this member's service and the bean's advice, and that the cluster has refused. */
    static Answer clusterOverloaded(long id, OverloadedException refusal) {
        Answer answer = answer(id, refusal);
        return answer.toBuilder()
                .setFailure(answer.getFailure().toBuilder().setClusterOverloaded(true))
                .build();
    }

    static Answer keyRequired(Invocation call) {
        return answer(
                call.getId(),
                Status.ABORTED,
                Protocol.KEY_REQUIRED,
                "The command cannot use a session on this member. Send it with a key alone.");
    }

    /** Answers a call that changed nothing, and that this or another member may accept later. */
    public static Answer retryLater(Invocation call, String why) {
        return answer(call.getId(), call.getQuery() ? new ReadUnavailableException(why) : new OverloadedException(why));
    }

    private static Answer answer(long id, Status status, String type, String message) {
        return Answer.newBuilder()
                .setId(id)
                .setFailure(Failure.newBuilder()
                        .setCode(status.getCode().value())
                        .setType(type)
                        .setMessage(shortened(message, LONGEST_MESSAGE)))
                .build();
    }

    private static String shortened(String message, int length) {
        return message.length() > length ? message.substring(0, length) + "…" : message;
    }
}
