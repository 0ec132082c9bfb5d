package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.CallResponse;
import io.raftify.client.wire.RaftServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that are slow, silent or down. */
class FailoverTests {

    private static final CallResponse DONE =
            CallResponse.newBuilder().setResult("done").build();

    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    private String serve(Consumer<StreamObserver<CallResponse>> handler) throws IOException {
        return serve(0, handler);
    }

    private String serve(int port, Consumer<StreamObserver<CallResponse>> handler) throws IOException {
        Server server = Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create())
                .addService(new RaftServiceGrpc.RaftServiceImplBase() {
                    @Override
                    public void call(CallRequest request, StreamObserver<CallResponse> caller) {
                        handler.accept(caller);
                    }
                })
                .build()
                .start();
        servers.add(server);
        return "127.0.0.1:" + server.getPort();
    }

    private static void answer(StreamObserver<CallResponse> caller, CallResponse response) {
        caller.onNext(response);
        caller.onCompleted();
    }

    /** The second member is tried after a second, although the deadline is generous. */
    private static RaftClient client(String first, String second) {
        List<String> members = new ArrayList<>(Collections.nCopies(30, second));
        members.set(0, first);
        return new RaftClient(members, InsecureChannelCredentials.create(), Duration.ofSeconds(30));
    }

    @Test
    void slowAnswerCountsAfterTheNextMemberWasTried() throws IOException {
        CompletableFuture<Boolean> secondAsked = new CompletableFuture<>();
        String slow = serve(caller -> {
            secondAsked.join();
            answer(caller, DONE);
        });
        try (RaftClient client = client(slow, serve(caller -> secondAsked.complete(true)))) {
            assertThat(client.call("a", "[]")).isEqualTo("done");
        }
    }

    @Test
    void rejectionWhileAnotherAttemptIsInFlightLeavesTheOutcomeUnknown() throws IOException {
        try (RaftClient client =
                client(serve(caller -> {}), serve(caller -> caller.onError(Status.INVALID_ARGUMENT.asException())))) {
            assertThat(catchThrowableOfType(CallFailedException.class, () -> client.call("a", "[]")))
                    .hasMessageContaining("INVALID_ARGUMENT")
                    .returns(CallFailedException.Fate.UNKNOWN, CallFailedException::fate);
        }
    }

    @Test
    void customizerRaisesTheResultLimit() throws IOException {
        CallResponse large =
                CallResponse.newBuilder().setResult("x".repeat(5 << 20)).build();
        try (RaftClient client = new RaftClient(
                List.of(serve(caller -> answer(caller, large))),
                InsecureChannelCredentials.create(),
                Duration.ofMinutes(1),
                channel -> channel.maxInboundMessageSize(8 << 20))) {
            assertThat(client.call("a", "[]")).hasSize(5 << 20);
        }
    }

    /** Prints how long the first call takes after an outage of {@code outage.seconds}. */
    @Tag("slow")
    @Test
    void callsSucceedAgainAfterAnOutage() throws Exception {
        String address = serve(caller -> answer(caller, DONE));
        int port = servers.get(0).getPort();
        long outage = Long.getLong("outage.seconds", 2);
        try (RaftClient client = new RaftClient(
                List.of(address), InsecureChannelCredentials.create(), Duration.ofSeconds(outage + 30))) {
            assertThat(client.call("a", "[]")).isEqualTo("done");
            servers.get(0).shutdownNow().awaitTermination();
            CompletableFuture<String> call = CompletableFuture.supplyAsync(() -> client.call("a", "[]"));
            assertThatThrownBy(() -> call.get(outage, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);

            assertThat(serve(port, caller -> answer(caller, DONE))).isEqualTo(address);
            long restarted = System.nanoTime();
            assertThat(call.join()).isEqualTo("done");
            System.out.println("Answered " + (System.nanoTime() - restarted) / 1_000_000 + " ms after the outage");
        }
    }

    /** With gRPC's own backoff, ten connection attempts take at least 90 seconds. */
    @Tag("slow")
    @Test
    void reconnectsDoNotBackOffDuringAnOutage() throws IOException {
        try (ServerSocket down = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                RaftClient client = new RaftClient(
                        List.of("localhost:" + down.getLocalPort()),
                        InsecureChannelCredentials.create(),
                        Duration.ofMinutes(1))) {
            down.setSoTimeout(30_000);
            CompletableFuture<String> call = CompletableFuture.supplyAsync(() -> client.call("a", "[]"));
            for (int attempt = 0; attempt < 10; attempt++) {
                down.accept().close();
                assertThat(call).isNotDone();
            }
        }
    }
}
