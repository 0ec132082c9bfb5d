package io.raftify.replication.client;

import io.grpc.Status;
import io.raftify.client.Protocol;
import io.raftify.client.wire.Failure;
import io.raftify.node.DiskFullException;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.NoLeaderException;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.UnsupportedArgumentException;
import io.raftify.replication.UnsupportedCommandException;
import java.util.List;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;

/** Turns the failure of a remote call into the exception that its caller would get on a member. */
final class Failures {

    private static final String DENIED = "org.springframework.security.access.AccessDeniedException";
    private static final String UNAUTHENTICATED =
            "org.springframework.security.authentication.InsufficientAuthenticationException";

    private Failures() {}

    /** An {@link OutcomeUnknownException} unless the call was surely not applied. */
    static RuntimeException exception(RemoteMethod method, Failure failure) {
        String message = failure.getMessage();
        return switch (Status.fromCodeValue(failure.getCode()).getCode()) {
            // Without a type, no member could be reached.
            case ABORTED ->
                rejection(method, failure.getType().isEmpty() ? Protocol.NO_LEADER : failure.getType(), message);
            case INVALID_ARGUMENT -> rejection(method, failure.getType(), message);
            case PERMISSION_DENIED -> denial(method, DENIED, "The member denied the " + method + ": " + message);
            case UNAUTHENTICATED ->
                denial(
                        method,
                        UNAUTHENTICATED,
                        "The member requires valid credentials for the " + method + ": " + message
                                + ". Send them with a ClientCustomizer bean.");
            // Not a ReadUnavailableException, because a retry would fail too.
            case DATA_LOSS ->
                method.isCommand() ? new OutcomeUnknownException(message) : new IllegalStateException(message);
            default ->
                method.isCommand() ? new OutcomeUnknownException(message) : new ReadUnavailableException(message);
        };
    }

    private static RuntimeException rejection(RemoteMethod method, String type, String message) {
        if (type.equals(Protocol.UNSUPPORTED_ARGUMENT)) {
            return new UnsupportedArgumentException(new IllegalArgumentException(message));
        }
        if (type.equals(Protocol.UNSUPPORTED_COMMAND)) {
            return new UnsupportedCommandException(
                    method.signature().command(), method.signature().version(), message, List.of(), List.of());
        }
        if (type.equals(Protocol.TOO_LARGE)) {
            return new ProposalTooLargeException(message);
        }
        if (!method.isCommand()) {
            return new ReadUnavailableException(message);
        }
        return switch (type) {
            case Protocol.NO_LEADER -> new NoLeaderException(message);
            case Protocol.NODE_STOPPED -> new NodeStoppedException(message);
            case Protocol.OVERLOADED -> new OverloadedException(message);
            case Protocol.DISK_FULL -> new DiskFullException(message);
            case Protocol.KEY_REUSED -> new IdempotencyKeyReusedException(message);
            default -> new ProposalRejectedException(message);
        };
    }

    /** Spring Security's exception if the application has it, and otherwise a rejection. */
    private static RuntimeException denial(RemoteMethod method, String type, String message) {
        try {
            return BeanUtils.instantiateClass(
                    ClassUtils.forName(type, Failures.class.getClassLoader())
                            .asSubclass(RuntimeException.class)
                            .getConstructor(String.class),
                    message);
        } catch (ClassNotFoundException | NoSuchMethodException withoutSecurity) {
            return rejection(method, "", message);
        }
    }
}
