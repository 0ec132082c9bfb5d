package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Failure;
import io.raftify.client.wire.Invocation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
class ClusterConnectionTests {

    private static final Duration LONG = Duration.ofMinutes(10);

    private final ScriptedMember first = new ScriptedMember();
    private final ScriptedMember second = new ScriptedMember();
    private final ClusterConnection connection = new ClusterConnection(
            List.of(first.address(), second.address()), InsecureChannelCredentials.create(), channel -> {});

    @AfterEach
    void stop() {
        connection.close();
        first.close();
        second.close();
    }

    static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(100))
                .until(condition);
    }

    private static Invocation command(String json) {
        return Invocation.newBuilder().setName("a").setJson(json).build();
    }

    private CompletableFuture<Answer> invoke(String json) {
        return connection.invoke(command(json), Map.of(), LONG);
    }

    private Failure failure(Duration timeout) {
        return connection.invoke(command("1"), Map.of(), timeout).join().getFailure();
    }

    @Test
    void waitingCallsShareOneFrameOnceTheStreamIsAccepted() {
        first.accepting = new CompletableFuture<>();
        List<CompletableFuture<Answer>> calls =
                IntStream.range(0, 100).mapToObj(i -> invoke("" + i)).toList();
        until(() -> !first.streams.isEmpty());
        first.accepting.complete(true);

        for (int i = 0; i < calls.size(); i++) {
            assertThat(calls.get(i).join().getJson()).isEqualTo("" + i);
        }
        assertThat(first.streams).allMatch(stream -> stream.frameSizes.size() <= 1);
        assertThat(first.streamed)
                .allMatch(call -> call.getTimeoutMillis() > 0 && !call.getKey().isEmpty());
    }

    @Test
    void concurrentCallersGetTheirOwnAnswersWhileStreamsBreak() {
        first.script = (stream, call) -> {
            if (call.getId() == 700) {
                stream.end(Status.UNAVAILABLE);
            }
            stream.echo(call);
        };
        second.script = first.script;
        List<CompletableFuture<Boolean>> callers = IntStream.range(0, 8)
                .mapToObj(caller -> CompletableFuture.supplyAsync(
                        () -> IntStream.range(0, 200)
                                .mapToObj(i -> caller + "." + i)
                                .allMatch(text -> invoke(text).join().getJson().equals(text)),
                        task -> new Thread(task).start()))
                .toList();

        assertThat(callers).allMatch(CompletableFuture::join);
    }

    @Test
    void lostResponseIsRetriedElsewhereWithTheSameKey() {
        first.script = (stream, call) -> stream.end(Status.UNAVAILABLE);

        assertThat(invoke("1").join().getJson()).isEqualTo("1");
        assertThat(second.streamed.remove().getKey())
                .isNotEmpty()
                .isEqualTo(first.streamed.remove().getKey());
    }

    @Test
    void rejectionAfterALostResponseIsAnUnknownOutcome() {
        second.failWith(Code.INVALID_ARGUMENT, "UnsupportedArgumentException");
        first.script = (stream, call) -> stream.end(Status.OK);

        assertThat(failure(LONG))
                .returns(Code.UNAVAILABLE.value(), Failure::getCode)
                .returns("", Failure::getType);
        assertThat(failure(LONG))
                .returns(Code.INVALID_ARGUMENT.value(), Failure::getCode)
                .returns("UnsupportedArgumentException", Failure::getType)
                .returns("scripted", Failure::getMessage);
    }

    @Test
    void callThatCrossesAGracefulEndOfItsStreamIsKnownNotToBeApplied() {
        Metadata drained = new Metadata();
        drained.put(Protocol.DRAINED, "true");
        first.script = (stream, call) -> stream.end(Status.OK, drained);
        second.failWith(Code.INVALID_ARGUMENT, "UnsupportedArgumentException");

        assertThat(failure(LONG).getType()).isEqualTo("UnsupportedArgumentException");
    }

    @Test
    void statusOfAStreamThatReceivedTheCallIsNotTheCallsOutcome() {
        for (Status status : List.of(Status.PERMISSION_DENIED, Status.ABORTED, Status.FAILED_PRECONDITION)) {
            try (ClusterConnection fresh = new ClusterConnection(
                    List.of(first.address(), second.address()), InsecureChannelCredentials.create(), channel -> {})) {
                first.script = (stream, call) -> stream.end(status);
                second.failWith(Code.INVALID_ARGUMENT, "");

                assertThat(fresh.invoke(command("1"), Map.of(), LONG)
                                .join()
                                .getFailure()
                                .getCode())
                        .isEqualTo(Code.UNAVAILABLE.value());
            }
        }
    }

    @Tag("extended")
    @Test
    void unsupportedCallStaysUnsupportedWhenNoMemberCanBeReachedAfterwards() {
        assertThat(invoke("1").join().hasJson()).isTrue();
        second.close();
        first.failWith(Code.ABORTED, "UnsupportedCommandException");
        var reject = first.script;
        first.script = (stream, call) -> {
            first.refusal = Status.UNAVAILABLE;
            reject.accept(stream, call);
            stream.end(Status.OK);
        };

        assertThat(failure(Duration.ofSeconds(3)).getType()).isEqualTo("UnsupportedCommandException");
    }

    @Tag("extended")
    @Test
    void unsupportedCallIsNotRepeatedJustBeforeItsDeadline() {
        assertThat(invoke("1").join().hasJson()).isTrue();
        first.failWith(Code.ABORTED, "UnsupportedCommandException");
        var reject = first.script;
        first.script = (stream, call) -> {
            if (call.getTimeoutMillis() > 250) {
                reject.accept(stream, call);
            }
        };
        second.script = first.script;

        assertThat(failure(Duration.ofSeconds(4)).getType()).isEqualTo("UnsupportedCommandException");
    }

    @Test
    void callThatWasNeverWrittenIsNotApplied() {
        first.accepting = new CompletableFuture<>();
        second.refusal = Status.UNAVAILABLE;

        assertThat(failure(Duration.ofMillis(300)).getCode()).isEqualTo(Code.ABORTED.value());

        second.refusal = null;
        first.accepting.complete(true);
        assertThat(invoke("2").join().getJson()).isEqualTo("2");
        assertThat(first.streamed).noneMatch(call -> call.getJson().equals("1"));
    }

    @Test
    void memberWithoutTheStreamIsSkippedAndADenialIsFinal() {
        first.refusal = Status.UNIMPLEMENTED;
        second.refusal = Status.PERMISSION_DENIED.withDescription("denied");

        assertThat(failure(LONG))
                .returns(Code.PERMISSION_DENIED.value(), Failure::getCode)
                .returns("denied", Failure::getMessage);
    }

    @Test
    void laterCallsAvoidAFrozenMember() {
        first.freeze();
        // The call itself may time out on a slow machine; by then, it has moved on.
        until(() -> connection
                .invoke(command("1"), Map.of(), Duration.ofSeconds(1))
                .join()
                .hasJson());

        assertThat(invoke("2").join().getJson()).isEqualTo("2");
        assertThat(first.streamed).noneMatch(call -> call.getJson().equals("2"));
    }

    @Test
    void silentMemberIsLeftForTheLeaderBeforeAnyCallTimesOut() {
        first.freeze();
        second.leader = true;
        CompletableFuture<Answer> stuck = invoke("1");

        until(() -> invoke("2")
                .completeOnTimeout(Answer.getDefaultInstance(), 50, TimeUnit.MILLISECONDS)
                .join()
                .hasJson());
        assertThat(stuck).isNotDone();
    }

    @Test
    void callsMoveToTheLeaderAndAreSentOnce() {
        second.leader = true;

        until(() -> invoke("1").join().hasJson() && !second.streamed.isEmpty());
        assertThat(first.streamed)
                .isNotEmpty()
                .extracting(Invocation::getKey)
                .doesNotContain(second.streamed.remove().getKey());
    }

    @Test
    void callsBeyondTheBoundsAreRejectedUntilOthersEnd() {
        first.accepting = new CompletableFuture<>();
        for (String json : List.of("1", "x".repeat(60_000))) {
            Invocation call = command(json).toBuilder().setKey("k").build();
            int room = (int) Math.min(Members.MAX_PENDING_CALLS, Members.MAX_PENDING_BYTES / call.getSerializedSize());
            List<CompletableFuture<Answer>> calls = IntStream.range(0, room)
                    .mapToObj(i -> connection.invoke(call, Map.of(), LONG))
                    .toList();

            assertThat(calls).noneMatch(CompletableFuture::isDone);
            assertThat(connection.invoke(call, Map.of(), LONG).join().getFailure())
                    .returns(Code.ABORTED.value(), Failure::getCode)
                    .returns("OverloadedException", Failure::getType);
            calls.forEach(pending -> pending.cancel(false));
        }
        first.accepting.complete(true);

        assertThat(invoke("2").join().getJson()).isEqualTo("2");
        assertThat(first.streamed).hasSize(1);
    }

    @Test
    void oversizedCallFailsAlone() {
        first.freeze();
        CompletableFuture<Answer> other = invoke("1");
        until(() -> !first.streamed.isEmpty());
        first.script = ScriptedMember.Stream::echo;

        Failure failure = invoke("x".repeat(4 << 20)).join().getFailure();
        assertThat(failure.getCode()).isEqualTo(Code.INVALID_ARGUMENT.value());
        assertThat(failure.getMessage()).contains("at most 4 MiB");
        assertThat(invoke("x".repeat(3 << 20)).join().getJson()).hasSize(3 << 20);

        first.streams.get(0).echo(first.streamed.remove());
        assertThat(other.join().getJson()).isEqualTo("1");
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored")
    void oversizedAnswerFailsAlone() {
        CompletableFuture<Boolean> failed = new CompletableFuture<>();
        first.script = (stream, call) -> {
            if (call.getJson().equals("large")) {
                stream.send(Answer.newBuilder().setId(call.getId()).setJson("x".repeat(5 << 20)));
            } else {
                failed.thenRun(() -> stream.echo(call));
            }
        };
        first.accepting = new CompletableFuture<>();
        CompletableFuture<Answer> other = invoke("1");
        CompletableFuture<Answer> large = invoke("large");
        until(() -> !first.streams.isEmpty());
        first.accepting.complete(true);

        assertThat(large.join().getFailure().getCode()).isEqualTo(Code.UNAVAILABLE.value());
        assertThat(large.join().getFailure().getMessage()).contains("exceeds maximum size");
        failed.complete(true);
        assertThat(other.join().getJson()).isEqualTo("1");
    }

    @Test
    void eachSetOfHeadersHasItsOwnStreamAndTheirNumberIsBounded() {
        first.leader = true;
        first.script = (stream, call) ->
                stream.send(Answer.newBuilder().setId(call.getId()).setJson("" + stream.user));
        List<CompletableFuture<Answer>> calls = IntStream.range(0, 100)
                .mapToObj(i -> connection.invoke(command("1"), Map.of("user", "u" + i / 2), LONG))
                .toList();

        for (int i = 0; i < calls.size(); i++) {
            assertThat(calls.get(i).join().getJson()).isEqualTo("u" + i / 2);
        }
        until(() -> first.streams.stream().filter(stream -> !stream.ended).count() <= Connection.MAX_STREAMS);
    }

    @Test
    void invalidHeaderIsRejected() {
        for (Map<String, String> headers : List.of(Map.of("user", "Zoë"), Map.of("a user", "z"))) {
            assertThat(connection
                            .invoke(command("1"), headers, LONG)
                            .join()
                            .getFailure()
                            .getCode())
                    .isEqualTo(Code.INVALID_ARGUMENT.value());
        }
    }

    @Test
    void busyStreamDoesNotHoldUpAGracefulShutdown() {
        assertThat(invoke("1").join().hasJson()).isTrue();
        first.server.shutdown();

        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(50))
                .until(() -> invoke("1").join().hasJson() && first.server.isTerminated());
    }

    @Tag("slow")
    @Test
    void busyStreamIsReplacedWithoutRepeatingCallsAndAnIdleOneEnds() {
        first.leader = true;
        until(() -> invoke("1").join().hasJson() && first.streams.get(0).ended && first.streams.size() > 1);

        assertThat(first.streamed).extracting(Invocation::getKey).doesNotHaveDuplicates();
        until(() -> first.streams.stream().allMatch(stream -> stream.ended));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAUTHENTICATED", "PERMISSION_DENIED"})
    @Tag("extended")
    void outageIsOverOnceMembersDenyTheClientsOwnCredentials(Code denial) {
        first.refusal = second.refusal = Status.UNAVAILABLE;
        until(() -> connection.health().failing());

        first.refusal = second.refusal = denial.toStatus();

        until(() -> connection.health().problems().isEmpty());
        assertThat(connection.health())
                .returns(false, ClusterConnection.Health::failing)
                .returns(false, ClusterConnection.Health::serving);
    }

    @Test
    @Tag("extended")
    void serverThatFailsAfterAnOutageIsNotReportedAsUnreachable() {
        first.refusal = second.refusal = Status.UNAVAILABLE;
        until(() -> connection.health().failing());

        first.refusal = second.refusal = Status.UNKNOWN;

        until(() -> connection.health().problems().values().stream()
                .allMatch(problem -> problem.contains("See the member's log")));
        assertThat(connection.health().failing()).isTrue();
        until(() -> failure(Duration.ofSeconds(2)).getMessage().contains("See the member's log"));

        first.refusal = second.refusal = null;
        until(() -> connection.health().serving());
    }

    @Test
    void closeEndsPendingCalls() {
        first.freeze();
        CompletableFuture<Answer> pending = invoke("1");
        until(() -> !first.streamed.isEmpty());

        connection.close();

        assertThat(pending).isDone();
        assertThat(pending.join().getFailure().getCode()).isEqualTo(Code.UNAVAILABLE.value());
        assertThat(failure(LONG).getCode()).isEqualTo(Code.ABORTED.value());
        until(() -> first.streams.get(0).ended);
    }
}
