package io.raftify.service;

import static io.raftify.service.RawStream.command;
import static io.raftify.service.RawStream.eventually;
import static io.raftify.service.RawStream.get;
import static io.raftify.service.RawStream.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status.Code;
import io.grpc.netty.NettyServerBuilder;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.RaftClient;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.Failure;
import io.raftify.replication.JsonCalls;
import io.raftify.replication.StreamedCallsFactory;
import io.raftify.replication.observe.CallObserver;
import io.raftify.service.CallStreams.Limits;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/** The threads, limits and lifetime of the {@code Invoke} stream. */
@NullMarked
@Tag("extended")
class InvokeStreamTests {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final AtomicInteger started = new AtomicInteger();
    private static volatile CompletableFuture<Boolean> entered = new CompletableFuture<>();
    private static volatile CompletableFuture<Boolean> released = new CompletableFuture<>();

    @SuppressWarnings("NullAway.Init")
    private static StreamMember member;

    @BeforeAll
    static void start(@TempDir Path directory) {
        member = StreamMember.start(directory, Beans.class);
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @BeforeEach
    void reset() {
        started.set(0);
        entered = new CompletableFuture<>();
        released = new CompletableFuture<>();
    }

    @AfterEach
    void release() {
        released.complete(true);
    }

    /** The member's service with other limits, on a server that runs callbacks on its transport threads. */
    private record Limited(CallStreams streams, Server server) implements AutoCloseable {

        static Limited to(Limits limits) throws IOException {
            return to(limits, System::nanoTime);
        }

        static Limited to(Limits limits, LongSupplier nanos) throws IOException {
            JsonCalls calls = member.context().getBean(JsonCalls.class);
            CallStreams streams = new CallStreams(
                    StreamedCallsFactory.create(member.context(), calls),
                    new UnaryRules(member.context()),
                    member.context(),
                    limits,
                    nanos);
            return new Limited(
                    streams,
                    NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                            .directExecutor()
                            .addService(new BeanService(calls, streams))
                            .build()
                            .start());
        }

        RawStream open(boolean reading) {
            return new RawStream(server.getPort(), reading);
        }

        @Override
        public void close() {
            server.shutdownNow();
            streams.close();
        }
    }

    private static int code(CompletableFuture<Answer> answer) {
        return get(answer).getFailure().getCode();
    }

    @Test
    void anEmptyFrameIsAnsweredAndAHalfCloseEndsTheStream() {
        try (RawStream stream = member.open()) {
            get(stream.accepted);
            stream.send(List.of());
            CompletableFuture<Answer> last = stream.send(query("store.text", "[1]"));
            stream.halfClose();

            assertThat(get(stream.leader)).isTrue();
            assertThat(get(last).getJson()).isEqualTo("\"x\"");
            assertThat(get(stream.ended).getCode()).isEqualTo(Code.OK);
        }
    }

    @Test
    void commandsInFlightHoldNoThreads() {
        try (RawStream stream = member.open()) {
            CompletableFuture<Answer> held = stream.send(command("hold", ""));
            get(entered);
            List<CompletableFuture<Answer>> answers = stream.send(Collections.nCopies(500, command("count", "")));

            eventually(() -> started.get() == 501);
            released.complete(true);

            assertThat(get(held).getJson()).isEqualTo("null");
            assertThat(answers).map(answer -> get(answer).getJson()).doesNotHaveDuplicates();
        }
    }

    @Test
    void aSlowQueryDelaysNoOtherQuery() throws IOException {
        try (Limited limited = Limited.to(Limits.DEFAULT);
                RawStream stream = limited.open(true);
                RawStream other = limited.open(true)) {
            List<CompletableFuture<Answer>> answers =
                    stream.send(List.of(query("store.slow", ""), query("store.text", "[1]")));

            assertThat(get(answers.get(1)).getJson()).isEqualTo("\"x\"");
            get(entered);
            assertThat(other.ask(query("store.text", "[1]")).getJson()).isEqualTo("\"x\"");
            assertThat(answers.get(0)).isNotDone();
            released.complete(true);
            assertThat(get(answers.get(0)).getJson()).isEqualTo("\"raftify-service\"");
        }
    }

    @Test
    void anOversizedAnswerFailsAloneAndLargeOnesAreSplitIntoFrames() {
        try (RawStream stream = member.open()) {
            List<CompletableFuture<Answer>> answers = stream.send(List.of(
                    query("store.text", "[3000000]"),
                    query("store.text", "[" + (4 << 20) + "]"),
                    query("store.text", "[3000000]")));

            assertThat(get(answers.get(0)).getJson()).hasSize(3_000_002);
            assertThat(code(answers.get(1))).isEqualTo(Code.DATA_LOSS.value());
            assertThat(get(answers.get(2)).getJson()).hasSize(3_000_002);
        }
    }

    @Test
    void aClientThatReadsNothingIsNotReadAndCostsABoundedAmount() throws IOException {
        try (Limited limited = Limited.to(new Limits(2, 8, 1 << 20, 1000, 64 << 20, LONG, LONG));
                RawStream healthy = limited.open(true)) {
            try (RawStream stalled = limited.open(false)) {
                for (int i = 0; i < 1000; i++) {
                    var unused = stalled.send(query("store.text", "[400000]"));
                }
                eventually(() -> limited.streams().totalBytes.get() > 700_000);

                for (int i = 0; i < 20; i++) {
                    assertThat(healthy.ask(query("store.text", "[5000]")).getJson())
                            .hasSize(5002);
                    // Answers that were already being computed are kept.
                    assertThat(limited.streams().totalBytes.get()).isLessThan((8 + 16 + 1) * 401_000L);
                }
                assertThat(started.get()).isLessThan(500);
                try (RawStream third = limited.open(true)) {
                    assertThat(get(third.ended).getCode()).isEqualTo(Code.ABORTED);
                }
            }
            eventually(() -> limited.streams().totalBytes.get() == 0
                    && limited.streams().totalCalls.get() == 0);
            eventually(() -> {
                try (RawStream next = limited.open(true)) {
                    return get(CompletableFuture.anyOf(next.accepted, next.ended)) instanceof Metadata;
                }
            });
        }
    }

    @Test
    void largeAnswersWaitForTheClientInsteadOfBeingDropped() throws IOException {
        try (Limited limited = Limited.to(new Limits(2, 1000, 1 << 20, 1000, 24 << 20, LONG, LONG));
                RawStream stream = limited.open(false)) {
            List<CompletableFuture<Answer>> answers =
                    stream.send(Collections.nCopies(200, query("store.text", "[250000]")));
            eventually(() -> limited.streams().totalBytes.get() > 1 << 20);
            stream.read();

            assertThat(answers).allMatch(answer -> get(answer).getJson().length() == 250_002);
            assertThat(started).hasValue(200);
        }
    }

    @Test
    void callsBeyondTheLimitOfTheMemberAreNotApplied() throws IOException {
        try (Limited limited = Limited.to(new Limits(2, 1000, 1 << 20, 20, 64 << 20, LONG, LONG));
                RawStream stream = limited.open(true)) {
            int before = Integer.parseInt(stream.ask(command("count", "")).getJson());

            List<Integer> codes = new ArrayList<>();
            stream.send(Collections.nCopies(50, command("count", ""))).forEach(answer -> codes.add(code(answer)));

            assertThat(Collections.frequency(codes, Code.OK.value())).isEqualTo(20);
            assertThat(Collections.frequency(codes, Code.ABORTED.value())).isEqualTo(30);
            assertThat(stream.ask(command("count", "")).getJson()).isEqualTo(String.valueOf(before + 21));
        }
    }

    @Test
    void anExpiredStreamStartsNoCallEvenIfItsTimerIsLate() throws IOException {
        AtomicLong nanos = new AtomicLong();
        try (Limited limited = Limited.to(Limits.DEFAULT, nanos::get);
                RawStream stream = limited.open(true)) {
            CompletableFuture<Answer> slow = stream.send(query("store.slow", ""));
            get(entered);
            nanos.addAndGet(Limits.DEFAULT.lifetime().toNanos());

            assertThat(code(stream.send(command("count", "")))).isEqualTo(Code.ABORTED.value());
            released.complete(true);
            assertThat(get(slow).hasJson()).isTrue();
            assertThat(get(stream.ended).getCode()).isEqualTo(Code.OK);
            assertThat(started).hasValue(1);
        }
    }

    @Test
    void anIdleStreamEndsWithItsLifetime() throws IOException {
        Limits limits = new Limits(2, 8, 1 << 20, 20, 64 << 20, Duration.ofMillis(200), LONG);
        try (Limited limited = Limited.to(limits, System::nanoTime);
                RawStream idle = limited.open(true)) {
            assertThat(get(idle.ended).getCode()).isEqualTo(Code.OK);
        }
    }

    @Test
    void anEndingStreamIsResetIfItsClientReadsNothing() throws IOException {
        try (Limited limited = Limited.to(new Limits(2, 8, 8 << 20, 20, 64 << 20, LONG, Duration.ZERO));
                RawStream stalled = limited.open(false)) {
            var unused = stalled.send(Collections.nCopies(2, query("store.text", "[4000000]")));
            eventually(() -> limited.streams().totalCalls.get() == 0 && started.get() == 2);

            stalled.halfClose();

            eventually(() -> limited.streams().totalBytes.get() == 0);
        }
    }

    @Test
    void aClientThatStallsOrVanishesCausesNoWarning() throws IOException {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Handler collector = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord record) {
                if (record.getLevel().intValue() >= Level.WARNING.intValue()) {
                    warnings.add(String.valueOf(record.getThrown()));
                }
            }
        };
        Logger grpc = Logger.getLogger("io.grpc");
        grpc.addHandler(collector);
        try (Limited limited = Limited.to(new Limits(2, 8, 8 << 20, 20, 64 << 20, LONG, Duration.ZERO))) {
            for (Consumer<RawStream> ending : List.<Consumer<RawStream>>of(RawStream::halfClose, RawStream::close)) {
                started.set(0);
                try (RawStream stalled = limited.open(false)) {
                    var unused = stalled.send(Collections.nCopies(2, query("store.text", "[4000000]")));
                    eventually(() -> limited.streams().totalCalls.get() == 0 && started.get() == 2);
                    ending.accept(stalled);
                    eventually(() -> limited.streams().totalBytes.get() == 0);
                }
            }
            Logger.getLogger("io.grpc.internal.ServerCallImpl").log(Level.WARNING, "Another", new IOException("fault"));

            assertThat(warnings).containsExactly("java.io.IOException: fault");
        } finally {
            grpc.removeHandler(collector);
        }
    }

    @Test
    void shutdownAnswersCallsInFlightAndEndsTheStreams(@TempDir Path directory) {
        try (StreamMember stopping = StreamMember.start(directory, Beans.class);
                RawStream busy = stopping.open();
                RawStream idle = stopping.open()) {
            get(idle.accepted);
            CompletableFuture<Answer> held = busy.send(command("hold", ""));
            get(entered);

            CompletableFuture<Void> closed =
                    CompletableFuture.runAsync(stopping::close, task -> new Thread(task).start());

            assertThat(get(idle.ended).getCode()).isEqualTo(Code.OK);
            assertThat(code(busy.send(command("count", "")))).isEqualTo(Code.ABORTED.value());
            released.complete(true);
            assertThat(get(held).getJson()).isEqualTo("null");
            assertThat(get(busy.ended).getCode()).isEqualTo(Code.OK);
            get(closed);
        }
    }

    @Test
    void onlyARefusalThatEveryMemberWouldRepeatIsMarkedAsTheClusters(@TempDir Path directory) throws IOException {
        try (StreamMember busy = StreamMember.start(directory, Beans.class, "raftify.proposal.max-pending=1");
                RawStream stream = busy.open()) {
            // An entry of raftify's own can take the only place for a moment.
            eventually(() -> {
                CompletableFuture<Answer> held = stream.send(command("hold", ""));
                get(CompletableFuture.anyOf(held, entered));
                return entered.isDone();
            });

            Failure ofTheCluster = stream.ask(command("count", "")).getFailure();
            released.complete(true);

            assertThat(ofTheCluster.getType()).isEqualTo("OverloadedException");
            assertThat(ofTheCluster.getClusterOverloaded()).isTrue();
        }
        try (Limited limited = Limited.to(new Limits(2, 1000, 1 << 20, 20, 64 << 20, LONG, LONG));
                RawStream stream = limited.open(true)) {
            List<CompletableFuture<Answer>> answers = stream.send(Collections.nCopies(21, command("count", "")));

            Failure ofTheMember = get(answers.get(20)).getFailure();

            assertThat(ofTheMember.getType()).isEqualTo("OverloadedException");
            assertThat(ofTheMember.getClusterOverloaded()).isFalse();
            answers.forEach(RawStream::get);
        }
    }

    @Test
    void aServerWithoutStreamsServesOnlyUnaryCalls(@TempDir Path directory) {
        try (StreamMember unary = StreamMember.start(directory, Beans.class, "raftify.service.streams=false");
                RawStream stream = unary.open();
                RaftClient client = new RaftClient(
                        List.of("127.0.0.1:" + unary.port()), InsecureChannelCredentials.create(), LONG)) {
            assertThat(client.call("count", "")).isEqualTo("1");
            assertThat(stream.ended)
                    .succeedsWithin(Duration.ofSeconds(20))
                    .returns(Code.UNIMPLEMENTED, status -> status.getCode());
        }
    }

    @Test
    void aServerWithRulesThatCannotBeAppliedServesOnlyUnaryCalls(@TempDir Path directory) {
        try (StreamMember customized = StreamMember.start(directory, Customized.class);
                RawStream stream = customized.open();
                RaftClient client = new RaftClient(
                        List.of("127.0.0.1:" + customized.port()), InsecureChannelCredentials.create(), LONG)) {
            assertThat(get(stream.ended).getCode()).isEqualTo(Code.UNIMPLEMENTED);
            assertThat(get(stream.ended).getDescription()).contains("raftify.service.streams=true");
            assertThat(client.call("count", "")).isEqualTo("1");
        }
    }

    @Test
    void anInterceptorThatReadsEachRequestIsNotBypassed(@TempDir Path directory) {
        try (StreamMember guarded = StreamMember.start(directory, Guarded.class);
                RaftClient client = new RaftClient(
                        List.of("127.0.0.1:" + guarded.port()), InsecureChannelCredentials.create(), LONG)) {
            assertThatThrownBy(() -> client.call("count", "")).hasMessageContaining("PERMISSION_DENIED");
            assertThat(client.query("store.text", "[1]")).isEqualTo("\"x\"");
        }
    }

    static class Guarded extends Beans {

        @Bean
        @GlobalServerInterceptor
        ServerInterceptor noCounting() {
            return new ServerInterceptor() {
                @Override
                public <Q, A> ServerCall.Listener<Q> interceptCall(
                        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                        private boolean denied;

                        @Override
                        public void onMessage(Q message) {
                            denied = message instanceof CallRequest request
                                    && request.getName().equals("count");
                            super.onMessage(message);
                        }

                        @Override
                        public void onHalfClose() {
                            if (denied) {
                                call.close(Code.PERMISSION_DENIED.toStatus(), new Metadata());
                            } else {
                                super.onHalfClose();
                            }
                        }
                    };
                }
            };
        }
    }

    static class Customized extends Beans {

        @Bean
        ServerBuilderCustomizer<NettyServerBuilder> customizer() {
            return server -> server.maxConcurrentCallsPerConnection(100);
        }
    }

    @Test
    void largeNumbersAreStringsOnRequest() {
        String strings =
                "{\"id\":\"9007199254740993\",\"ids\":[\"-9007199254740993\"],\"big\":\"18446744073709551617\","
                        + "\"price\":\"0.10\",\"byName\":{\"a\":\"1\"},\"count\":1,\"share\":0.5}";
        try (RawStream stream = member.open()) {
            var call = query("store.echo", "[" + strings + "]");

            assertThat(stream.ask(call).getJson()).isEqualTo(strings.replaceAll("\"(-?[0-9.]+)\"", "$1"));
            assertThat(stream.ask(call.setNumbersAsStrings(true)).getJson()).isEqualTo(strings);
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Numbers(
            long id, long[] ids, BigInteger big, BigDecimal price, Map<String, Long> byName, int count, double share) {}

    static class Store {

        @ReplicatedState
        private int count;

        private static void block() {
            entered.complete(true);
            get(released);
        }

        @ReplicatedCommand("count")
        public int count() {
            return ++count;
        }

        @ReplicatedCommand("hold")
        public void hold() {
            block();
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public String slow() {
            block();
            return Thread.currentThread().getName();
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public String text(int length) {
            return "x".repeat(length);
        }

        @ReplicatedQuery
        public Numbers echo(Numbers numbers) {
            return numbers;
        }
    }

    static class Beans {

        @Bean
        Store store() {
            return new Store();
        }

        @Bean
        CallObserver counter() {
            return call -> {
                started.incrementAndGet();
                return ended -> {};
            };
        }
    }
}
