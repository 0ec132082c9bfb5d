package io.raftify.service;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftify.client.wire.Answers;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.CallResponse;
import io.raftify.client.wire.Invocations;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.replication.JsonCalls;
import io.raftify.replication.call.CallProgress;
import io.raftify.replication.remote.Failures;
import io.raftify.replication.remote.RemoteMethods;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.springframework.util.ClassUtils;

/** Calls of replicated beans. What each status means stands in {@code raft_service.proto}. */
class BeanService implements RaftServiceGrpc.AsyncService, BindableService {

    static final boolean SECURED = ClassUtils.isPresent(
            "org.springframework.security.core.context.SecurityContextHolder", BeanService.class.getClassLoader());

    private final JsonCalls calls;
    private final CallStreams streams;

    BeanService(JsonCalls calls, CallStreams streams) {
        this.calls = calls;
        this.streams = streams;
    }

    /** The generated binding would hide the headers and the flow control of a stream. */
    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<Invocations, Answers> invoke =
                StreamReset.enable(RaftServiceGrpc.getInvokeMethod(), CallStream.RESET);
        List<ServerMethodDefinition<?, ?>> methods =
                new ArrayList<>(RaftServiceGrpc.bindService(this).getMethods());
        methods.removeIf(method -> method.getMethodDescriptor().equals(RaftServiceGrpc.getInvokeMethod()));
        methods.add(ServerMethodDefinition.create(invoke, streams));
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(RaftServiceGrpc.SERVICE_NAME)
                .setSchemaDescriptor(RaftServiceGrpc.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(service::addMethod);
        return ServerInterceptors.intercept(
                service.build(), streams.rules.loginCheck(), new OperatorHeader(), new ClusterCheck(streams.reports));
    }

    @Override
    public void call(CallRequest request, StreamObserver<CallResponse> caller) {
        answer(caller, () -> response(true, request));
    }

    @Override
    public void query(CallRequest request, StreamObserver<CallResponse> caller) {
        answer(caller, () -> response(false, request));
    }

    private CallResponse response(boolean command, CallRequest request) throws Exception {
        CallProgress progress = CallProgress.track();
        try (progress) {
            String key = command ? request.getKey() : "";
            if (request.getRetry().getSequence() != 0) {
                throw RemoteMethods.rejected("A unary call cannot have a session. Send it with a key alone.");
            }
            // Other callers set short deadlines to skip a hanging member, and expect the command to continue.
            Deadline deadline = request.hasRetry() ? Context.current().getDeadline() : null;
            return CallResponse.newBuilder()
                    .setResult(calls.call(
                            !command,
                            request.getName(),
                            request.getArguments(),
                            key,
                            request.getNumbersAsStrings(),
                            request.hasRetry() ? request.getRetry() : null,
                            Duration.ofMillis(
                                    deadline == null ? 0 : Math.max(1, deadline.timeRemaining(TimeUnit.MILLISECONDS))),
                            OperatorHeader.isPresent()))
                    .build();
        } catch (RuntimeException failed) {
            if (progress.succeeded()) {
                throw Failures.undeliverable(!command, "cannot be converted to JSON: " + failed)
                        .asRuntimeException();
            }
            // These statuses mean "not applied", which is false after @PostAuthorize or a denial inside the command.
            Status denied = SECURED && !(command && progress.started()) ? SecurityStatus.of(failed) : null;
            throw denied == null
                    ? failed
                    : Failures.described(denied, failed.toString()).asRuntimeException();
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
        return Failures.status(failed);
    }
}
