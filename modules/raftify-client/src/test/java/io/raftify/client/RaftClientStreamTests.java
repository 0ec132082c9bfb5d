package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.CompositeChannelCredentials;
import io.grpc.Context;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.CallFailedException.Fate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When {@link RaftClient} uses the stream, and when unary calls. */
@Timeout(120)
class RaftClientStreamTests {

    private static final Duration LONG = Duration.ofMinutes(10);

    private final ScriptedMember member = new ScriptedMember();
    private final List<String> addresses = List.of(member.address());
    private final RaftClient client = new RaftClient(addresses, InsecureChannelCredentials.create(), LONG);

    @AfterEach
    void stop() {
        client.close();
        member.close();
    }

    @Test
    void callsAndQueriesUseTheStream() {
        assertThat(client.call("a", "[1]", "k")).isEqualTo("[1]");
        assertThat(client.query("b", "[2]")).isEqualTo("[2]");
        assertThat(client.queryAsync("c", "[3]").join()).isEqualTo("[3]");

        assertThat(member.streamed)
                .map(call -> call.getName() + " " + call.getQuery() + " " + call.getKey())
                .containsExactly("a false k", "b true ", "c true ");
    }

    @Test
    void failuresKeepTheirFateMessageAndStatus() {
        member.failWith(Code.FAILED_PRECONDITION, "");
        assertThat(failure()).hasMessage("scripted").returns(Fate.THROWN, CallFailedException::fate);

        member.failWith(Code.DATA_LOSS, "");
        assertThat(failure().fate()).isEqualTo(Fate.UNKNOWN);

        member.failWith(Code.INVALID_ARGUMENT, "");
        assertThat(failure())
                .hasMessage(member.address() + " answered INVALID_ARGUMENT: scripted")
                .hasStackTraceContaining("failuresKeepTheirFateMessageAndStatus")
                .returns(Fate.NOT_DONE, CallFailedException::fate)
                .returns(
                        Code.INVALID_ARGUMENT,
                        failed -> Status.fromThrowable(failed).getCode());
        assertThatThrownBy(client.callAsync("a", "[]")::join).hasCauseInstanceOf(CallFailedException.class);
    }

    private CallFailedException failure() {
        return catchThrowableOfType(CallFailedException.class, () -> client.call("a", "[]"));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNIMPLEMENTED", "PERMISSION_DENIED", "UNAUTHENTICATED", "INTERNAL"})
    void memberThatRefusesTheStreamGetsUnaryCalls(Code refusal) {
        member.refusal = refusal.toStatus();

        assertThat(client.call("a", "[1]")).isEqualTo("[1]");
        assertThat(client.callAsync("a", "[2]").join()).isEqualTo("[2]");
        assertThat(member.unary).hasSize(2);
    }

    @Tag("slow")
    @Test
    void streamIsTriedAgainAfterAnUpgrade() {
        member.refusal = Status.UNIMPLEMENTED;
        client.call("a", "[]");
        member.refusal = null;

        ClusterConnectionTests.until(() -> client.call("a", "[]").equals("[]") && !member.streamed.isEmpty());
        assertThat(member.streams).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void largeCallIsUnary() {
        assertThat(client.call("a", "x".repeat(100_000))).hasSize(100_000);
        assertThat(member.unary).hasSize(1);
    }

    @Test
    void callInAGrpcContextIsUnary() throws Exception {
        try (Context.CancellableContext context = Context.current().withCancellation()) {
            assertThat(context.call(() -> client.call("a", "[1]"))).isEqualTo("[1]");
        }
        assertThat(member.unary).hasSize(1);
    }

    @Test
    void callCredentialsAreAskedForEachCall() {
        AtomicInteger tokens = new AtomicInteger();
        CallCredentials credentials = new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
                tokens.incrementAndGet();
                applier.apply(new Metadata());
            }
        };
        try (RaftClient secured = new RaftClient(
                addresses,
                CompositeChannelCredentials.create(InsecureChannelCredentials.create(), credentials),
                LONG)) {
            secured.call("a", "[]");
            secured.call("a", "[]");
        }
        assertThat(tokens).hasValue(2);
    }

    @Test
    void interceptorsSeeEachAttemptOnTheCallingThread() {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        ClientInterceptor interceptor = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                threads.add(Thread.currentThread());
                return next.newCall(method, threads.size() == 1 ? options.withDeadlineAfter(Duration.ZERO) : options);
            }
        };
        try (RaftClient intercepted = new RaftClient(
                addresses, InsecureChannelCredentials.create(), LONG, channel -> channel.intercept(interceptor))) {
            intercepted.call("a", "[]");
            intercepted.call("a", "[]");
        }
        assertThat(threads).hasSize(3).containsOnly(Thread.currentThread());
    }

    @Test
    void callbackOfAFutureMayMakeABlockingCall() {
        member.accepting = new CompletableFuture<>();
        CompletableFuture<String> both =
                client.callAsync("a", "[1]").thenApply(first -> first + client.call("a", "[2]"));
        member.accepting.complete(true);

        assertThat(both.join()).isEqualTo("[1][2]");
    }

    @Test
    void interruptEndsACallThatMayBeApplied() {
        Thread caller = Thread.currentThread();
        member.script = (stream, call) -> caller.interrupt();

        CallFailedException failure = failure();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).hasMessage("The call was interrupted").returns(Fate.UNKNOWN, CallFailedException::fate);
    }
}
