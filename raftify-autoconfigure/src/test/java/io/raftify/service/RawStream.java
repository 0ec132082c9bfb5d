package io.raftify.service;

import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Answers;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Invocations;
import io.raftify.client.wire.RaftServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** One {@code Invoke} stream to a local port, without the retries of a client. */
@NullMarked
final class RawStream extends ClientCall.Listener<Answers> implements AutoCloseable {

    final CompletableFuture<Status> ended = new CompletableFuture<>();
    final CompletableFuture<Metadata> accepted = new CompletableFuture<>();
    final CompletableFuture<Boolean> leader = new CompletableFuture<>();
    private final ManagedChannel channel;
    private final ClientCall<Invocations, Answers> call;
    private final Map<Long, CompletableFuture<Answer>> answers = new ConcurrentHashMap<>();
    private long id;

    RawStream(int port, boolean reading) {
        channel = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
        call = channel.newCall(RaftServiceGrpc.getInvokeMethod(), CallOptions.DEFAULT);
        call.start(this, new Metadata());
        if (reading) {
            read();
        }
    }

    static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(60, TimeUnit.SECONDS).join();
    }

    static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    static Invocation.Builder command(String name, String json) {
        return Invocation.newBuilder().setName(name).setJson(json);
    }

    static Invocation.Builder query(String name, String json) {
        return command(name, json).setQuery(true);
    }

    void read() {
        call.request(Integer.MAX_VALUE);
    }

    /** Sends one frame. */
    List<CompletableFuture<Answer>> send(List<Invocation.Builder> calls) {
        Invocations.Builder frame = Invocations.newBuilder();
        List<CompletableFuture<Answer>> futures = new ArrayList<>();
        for (Invocation.Builder each : calls) {
            CompletableFuture<Answer> future = new CompletableFuture<>();
            answers.put(++id, future);
            futures.add(future);
            frame.addCalls(each.setId(id));
        }
        call.sendMessage(frame.build());
        return futures;
    }

    CompletableFuture<Answer> send(Invocation.Builder invocation) {
        return send(List.of(invocation)).get(0);
    }

    Answer ask(Invocation.Builder invocation) {
        return get(send(invocation));
    }

    void halfClose() {
        call.halfClose();
    }

    @Override
    public void onHeaders(Metadata headers) {
        accepted.complete(headers);
    }

    @Override
    public void onMessage(Answers frame) {
        if (frame.getAnswersCount() == 0) {
            leader.complete(frame.getLeader());
        }
        for (Answer answer : frame.getAnswersList()) {
            Objects.requireNonNull(answers.remove(answer.getId())).complete(answer);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        ended.complete(status);
        answers.values().forEach(unanswered -> unanswered.completeExceptionally(status.asRuntimeException()));
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
