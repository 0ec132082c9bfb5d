package io.raftify.service;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftify.actuate.OperatorCheck;
import io.raftify.actuate.RaftEndpoint;
import io.raftify.actuate.RaftEndpointWebExtension;
import io.raftify.client.wire.ChangeRequest;
import io.raftify.client.wire.LogRequest;
import io.raftify.client.wire.LogResponse;
import io.raftify.client.wire.StatusRequest;
import io.raftify.client.wire.StatusResponse;
import io.raftify.replication.JsonCalls;
import io.raftify.replication.observe.BeanStatistics;
import java.security.Principal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.security.core.context.SecurityContextHolder;
import tools.jackson.databind.json.JsonMapper;

/** Another door to the actuator's {@link RaftEndpoint}, which shows, does, refuses and audits the same here as over HTTP. */
final class ClusterService extends BeanService {

    private static final JsonMapper JSON = new JsonMapper();

    private final RaftEndpoint endpoint;
    private final RaftEndpointWebExtension status;
    private final boolean open;
    private final OperatorCheck operators;
    private final OpenServiceCheck server;

    /** @param access what the endpoint allows */
    ClusterService(
            JsonCalls calls,
            CallStreams streams,
            RaftEndpoint endpoint,
            BeanStatistics statistics,
            Access access,
            OperatorCheck operators,
            OpenServiceCheck server) {
        super(calls, streams);
        this.endpoint = endpoint;
        // The gRPC message has no field for journals.
        this.status = new RaftEndpointWebExtension(endpoint, statistics::mapEntries, statistics::mapBytes, List::of);
        this.open = access == Access.UNRESTRICTED;
        this.operators = operators;
        this.server = server;
    }

    private <T> void answerOperator(StreamObserver<T> caller, Callable<T> work) {
        String rejection = server.operatorRejection();
        if (rejection == null) {
            rejection = operators.rejection(new Caller());
        }
        if (rejection == null) {
            answer(caller, work);
        } else {
            caller.onError(Status.UNAUTHENTICATED.withDescription(rejection).asRuntimeException());
        }
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> caller) {
        answerOperator(caller, this::show);
    }

    @Override
    public void log(LogRequest request, StreamObserver<LogResponse> caller) {
        answerOperator(caller, () -> {
            List<?> entries = endpoint.look(
                    RaftEndpoint.View.LOG,
                    request.getFrom() == 0 ? null : request.getFrom(),
                    request.getEntries() == 0 ? null : request.getEntries());
            return copy(Map.of("entries", entries), LogResponse.newBuilder()).build();
        });
    }

    @Override
    public void change(ChangeRequest request, StreamObserver<StatusResponse> caller) {
        answerOperator(caller, () -> {
            if (!open) {
                throw Status.PERMISSION_DENIED
                        .withDescription("Only if management.endpoint.raft.access is unrestricted")
                        .asRuntimeException();
            }
            WebEndpointResponse<Object> done = endpoint.act(
                    new Caller(),
                    action(request.getAction()),
                    given(request.getNodeId()),
                    given(request.getAddress()),
                    request.getLearner());
            if (done.getStatus() == WebEndpointResponse.STATUS_OK) {
                return show().toBuilder()
                        .setUnchanged(
                                JSON.valueToTree(done.getBody()).path("detail").asString(""))
                        .build();
            }
            boolean notYet = done.getStatus() == WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE;
            throw (notYet ? Status.UNAVAILABLE : Status.FAILED_PRECONDITION)
                    .withDescription(
                            JSON.valueToTree(done.getBody()).path("detail").asString())
                    .asRuntimeException();
        });
    }

    private static RaftEndpoint.Action action(String name) {
        return Arrays.stream(RaftEndpoint.Action.values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> {
                    String why = "There is no action '" + name + "'";
                    return new InvalidEndpointRequestException(why, why);
                });
    }

    private static @Nullable String given(String value) {
        return value.isEmpty() ? null : value;
    }

    @Override
    Status status(Exception failed) {
        return failed instanceof InvalidEndpointRequestException invalid
                ? Status.INVALID_ARGUMENT.withDescription(invalid.getReason())
                : super.status(failed);
    }

    private StatusResponse show() throws InvalidProtocolBufferException {
        return copy(status.raft(), StatusResponse.newBuilder()).build();
    }

    /** Of what is shown over HTTP, that which the message has a field for. */
    private static <B extends Message.Builder> B copy(Object shown, B message) throws InvalidProtocolBufferException {
        JsonFormat.parser().ignoringUnknownFields().merge(JSON.writeValueAsString(shown), message);
        return message;
    }

    /** Whom the application's gRPC security has let in. */
    private static final class Caller implements SecurityContext {

        @Override
        public @Nullable Principal getPrincipal() {
            return SECURED ? SecurityContextHolder.getContext().getAuthentication() : null;
        }

        @Override
        public boolean isUserInRole(String role) {
            return false;
        }
    }
}
