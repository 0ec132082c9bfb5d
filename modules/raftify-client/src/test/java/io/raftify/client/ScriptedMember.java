package io.raftify.client;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Answers;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.CallResponse;
import io.raftify.client.wire.Failure;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Invocations;
import io.raftify.client.wire.RaftServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A gRPC service on loopback that returns each call's arguments, unless a test scripts something else. */
final class ScriptedMember implements AutoCloseable {

    static final Metadata.Key<String> USER = Metadata.Key.of("user", Metadata.ASCII_STRING_MARSHALLER);

    final List<Stream> streams = new CopyOnWriteArrayList<>();
    final Queue<Invocation> streamed = new ConcurrentLinkedQueue<>();
    final Queue<CallRequest> unary = new ConcurrentLinkedQueue<>();
    final Server server;

    volatile BiConsumer<Stream, Invocation> script = Stream::echo;
    volatile @Nullable Status refusal;
    volatile CompletableFuture<Boolean> accepting = CompletableFuture.completedFuture(true);
    volatile boolean leader;

    ScriptedMember() {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    ScriptedMember(InetSocketAddress address) {
        ServerServiceDefinition service = ServerServiceDefinition.builder(RaftServiceGrpc.SERVICE_NAME)
                .addMethod(RaftServiceGrpc.getInvokeMethod(), Stream::new)
                .addMethod(RaftServiceGrpc.getCallMethod(), ServerCalls.asyncUnaryCall((request, caller) -> {
                    unary.add(request);
                    caller.onNext(CallResponse.newBuilder()
                            .setResult(request.getArguments())
                            .build());
                    caller.onCompleted();
                }))
                .build();
        try {
            server = NettyServerBuilder.forAddress(address)
                    .addService(service)
                    .build()
                    .start();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    void failWith(Status.Code code, String type) {
        script = (stream, call) -> stream.send(Answer.newBuilder()
                .setId(call.getId())
                .setFailure(
                        Failure.newBuilder().setCode(code.value()).setType(type).setMessage("scripted")));
    }

    /** Receives calls and never answers them. */
    void freeze() {
        script = (stream, call) -> {};
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    final class Stream extends ServerCall.Listener<Invocations> {

        final @Nullable String user;
        final Queue<Integer> frameSizes = new ConcurrentLinkedQueue<>();
        volatile boolean ended;
        private final ServerCall<Invocations, Answers> call;

        @SuppressWarnings("FutureReturnValueIgnored")
        private Stream(ServerCall<Invocations, Answers> call, Metadata headers) {
            this.call = call;
            this.user = headers.get(USER);
            Status refused = refusal;
            if (refused != null) {
                end(refused);
            } else {
                accepting.thenRun(() -> {
                    call.sendHeaders(new Metadata());
                    call.request(Integer.MAX_VALUE);
                });
            }
            streams.add(this);
        }

        void echo(Invocation invocation) {
            send(Answer.newBuilder().setId(invocation.getId()).setJson(invocation.getJson()));
        }

        void send(Answer.Builder answer) {
            write(Answers.newBuilder().addAnswers(answer));
        }

        synchronized void write(Answers.Builder frame) {
            if (!ended) {
                call.sendMessage(frame.setLeader(leader).build());
            }
        }

        void end(Status status) {
            end(status, new Metadata());
        }

        synchronized void end(Status status, Metadata trailers) {
            if (!ended) {
                ended = true;
                call.close(status, trailers);
            }
        }

        @Override
        public void onMessage(Invocations frame) {
            if (frame.getCallsCount() == 0) {
                write(Answers.newBuilder());
                return;
            }
            frameSizes.add(frame.getCallsCount());
            streamed.addAll(frame.getCallsList());
            frame.getCallsList().forEach(invocation -> script.accept(this, invocation));
        }

        @Override
        public void onHalfClose() {
            end(Status.OK);
        }

        @Override
        public void onCancel() {
            ended = true;
        }
    }
}
