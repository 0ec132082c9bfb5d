package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.CallResponse;
import io.raftify.client.wire.RaftServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RaftClientTest {

    private final Member first = new Member();
    private final Member second = new Member();
    private Server firstServer;
    private Server secondServer;
    private RaftClient client;

    @BeforeEach
    void start() throws IOException {
        firstServer = serve(first);
        secondServer = serve(second);
        client = client(Duration.ofMinutes(10));
    }

    private static Server serve(Member member) throws IOException {
        return Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(member)
                .build()
                .start();
    }

    private RaftClient client(Duration timeout) {
        return new RaftClient(
                List.of("127.0.0.1:" + firstServer.getPort(), "127.0.0.1:" + secondServer.getPort()),
                InsecureChannelCredentials.create(),
                timeout);
    }

    @AfterEach
    void stop() {
        client.close();
        firstServer.shutdownNow();
        secondServer.shutdownNow();
    }

    private CallFailedException failure() {
        return catchThrowableOfType(CallFailedException.class, () -> client.call("a", "[]"));
    }

    @Test
    void theSameCallGoesToOneMemberAfterTheOtherUntilItIsKnownHowItEnded() {
        first.answers.add(Status.UNAVAILABLE);
        second.answers.add(Status.ABORTED);

        assertThat(client.call("a", "[1]")).isEqualTo("done");

        assertThat(first.asked).hasSize(2).containsOnly(second.asked.get(0));
        assertThat(first.asked.get(0).getKey()).isNotEmpty();
        assertThat(client.call("a", "[1]")).isEqualTo("done");
        assertThat(first.asked.get(2).getKey()).isNotEqualTo(first.asked.get(0).getKey());
    }

    @Test
    void futureIsRetriedAndCompletesWhileTheCommonPoolIsFull() {
        first.answers.add(Status.UNAVAILABLE);
        Semaphore unblocked = new Semaphore(0);
        int blockers = ForkJoinPool.getCommonPoolParallelism() + 256;
        for (int i = 0; i < blockers; i++) {
            ForkJoinPool.commonPool().execute(unblocked::acquireUninterruptibly);
        }

        try {
            assertThat(client.callAsync("a", "[]"))
                    .succeedsWithin(Duration.ofSeconds(30))
                    .isEqualTo("done");
        } finally {
            unblocked.release(blockers);
        }
    }

    @Test
    void aMemberThatIsGoneIsPassedOver() {
        firstServer.shutdownNow();

        assertThat(client.call("a", "[]")).isEqualTo("done");
    }

    @Test
    void whatCannotBeDoneIsNotTriedAgain() {
        first.answers.add(Status.INVALID_ARGUMENT.withDescription("no command 'a'"));

        assertThat(failure()).hasMessageContaining("no command 'a'").returns(Fate.NOT_DONE, CallFailedException::fate);
        assertThat(second.asked).isEmpty();
    }

    @Test
    void anExceptionOfTheMethodIsTheOutcomeAlsoOfARepeatedCall() {
        first.answers.add(Status.UNAVAILABLE);
        second.answers.add(Status.FAILED_PRECONDITION.withDescription("SoldOut: none left"));

        assertThat(failure()).hasMessage("SoldOut: none left").returns(Fate.THROWN, CallFailedException::fate);
    }

    @Test
    void aRefusalAfterALostAnswerDoesNotSayThatNothingWasDone() {
        first.answers.add(Status.UNAVAILABLE);
        second.answers.add(Status.INVALID_ARGUMENT);

        assertThat(failure().fate()).isEqualTo(Fate.UNKNOWN);

        second.answers.add(Status.ABORTED);
        first.answers.add(Status.INVALID_ARGUMENT);

        assertThat(failure().fate()).isEqualTo(Fate.NOT_DONE);
    }

    @Test
    void aCallEndsByItsDeadline() {
        first.silent = true;
        second.silent = true;
        try (RaftClient hurried = client(Duration.ofMillis(500))) {
            CallFailedException failure =
                    catchThrowableOfType(CallFailedException.class, () -> hurried.call("a", "[]"));

            assertThat(failure.fate()).isEqualTo(Fate.UNKNOWN);
        }
    }

    /** Answers as it is told to, and after that with a result. */
    @Test
    void anUnpairedSurrogateIsSentAsAnEscape() {
        client.call("a", "[\"😀" + "😀".charAt(0) + "\"]");

        assertThat(first.asked.get(0).getArguments()).isEqualTo("[\"😀\\ud83d\"]");
    }

    private static final class Member extends RaftServiceGrpc.RaftServiceImplBase {

        final Queue<Status> answers = new ArrayDeque<>();
        final List<CallRequest> asked = new ArrayList<>();
        volatile boolean silent;

        @Override
        public synchronized void call(CallRequest request, StreamObserver<CallResponse> caller) {
            asked.add(request);
            Status failure = answers.poll();
            if (failure != null) {
                caller.onError(failure.asRuntimeException());
            } else if (!silent) {
                caller.onNext(CallResponse.newBuilder().setResult("done").build());
                caller.onCompleted();
            }
        }
    }
}
