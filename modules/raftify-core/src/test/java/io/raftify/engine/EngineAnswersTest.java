package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import io.raftify.member.ConnectedTransport;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.wire.EngineAnswer;
import io.raftify.transport.CallFailure;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How answers of peers are given to the engine. */
@Timeout(30)
class EngineAnswersTest {

    /** For what comes, however busy the machine is. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** For what does not come. */
    private static final Duration SHORT = Duration.ofMillis(300);

    private final Waiting peers = new Waiting();
    private final MemberRpcClient client = new MemberRpcClient();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @BeforeEach
    void introduce() {
        NodeOptions options = new NodeOptions();
        options.setServiceFactory(new MemberServices(
                new Consensus.Parts(null, null, peers, null, new IdleReplica(), new OpenRules()),
                null,
                new LeaderLease("n1", () -> Set.of("n1", "n2", "n3"), Duration.ofMinutes(1), () -> 5),
                new LeaderPromise(Duration.ofMinutes(1), () -> 5, () -> false, any -> false),
                IdleCandidate.succession()));
        client.init(options);
    }

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    void of_heartbeats_one_at_a_time_since_the_engine_puts_all_into_one_closure() throws Exception {
        assertThat(overlap(false)).isFalse();
    }

    @Test
    void of_appends_side_by_side() throws Exception {
        assertThat(overlap(true)).isTrue();
    }

    /** Whether an answer of one peer is given to the engine while one of another is. */
    private boolean overlap(boolean withData) throws Exception {
        CountDownLatch firstCame = new CountDownLatch(1);
        CountDownLatch secondCame = new CountDownLatch(1);
        CompletableFuture<Boolean> beside = new CompletableFuture<>();
        ask("n2", withData, (result, failure) -> {
            firstCame.countDown();
            beside.complete(awaited(secondCame, withData ? PATIENCE : SHORT));
        });
        ask("n3", withData, (result, failure) -> secondCame.countDown());
        threads.execute(peers::answerNext);
        assertThat(awaited(firstCame, PATIENCE)).isTrue();
        threads.execute(peers::answerNext);
        return beside.get(20, TimeUnit.SECONDS) && secondCame.await(10, TimeUnit.SECONDS);
    }

    private static boolean awaited(CountDownLatch latch, Duration patience) {
        try {
            return latch.await(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The engine makes a status of it by {@code String.format}. */
    @Test
    void a_percent_sign_in_what_went_wrong_is_none_for_the_engine() throws Exception {
        CompletableFuture<Throwable> failed = new CompletableFuture<>();
        ask("n2", true, (result, failure) -> failed.complete(failure));
        peers.calls.remove().complete(null, new CallFailure(CallFailure.Kind.REFUSED, "it is 100% broken"));

        String message = failed.get(10, TimeUnit.SECONDS).getMessage();

        assertThat(new Status(RaftError.EINTERNAL, "RPC exception:" + message).getErrorMsg())
                .contains("it is 100")
                .contains("broken");
    }

    private interface Answered {
        void answered(Object result, Throwable failure);
    }

    private void ask(String peer, boolean withData, Answered answered) throws Exception {
        AppendEntriesRequest.Builder append = AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("n1:1")
                .setPeerId(peer + ":1")
                .setTerm(5)
                .setPrevLogTerm(1)
                .setPrevLogIndex(1)
                .setCommittedIndex(1);
        if (withData) {
            append.setData(ByteString.EMPTY);
        }
        client.invokeAsync(
                new Endpoint(peer, 1),
                append.build(),
                null,
                new InvokeCallback() {
                    @Override
                    public void complete(Object result, Throwable failure) {
                        answered.answered(result, failure);
                    }
                },
                1_000);
    }

    /** Answers when it is told to. */
    private static final class Waiting extends ConnectedTransport {

        private final ConcurrentLinkedQueue<Callback> calls = new ConcurrentLinkedQueue<>();

        private void answerNext() {
            ByteString yes = AppendEntriesResponse.newBuilder()
                    .setTerm(5)
                    .setSuccess(true)
                    .setLastLogIndex(1)
                    .build()
                    .toByteString();
            calls.remove()
                    .complete(EngineAnswer.newBuilder().setMessage(yes).build().toByteString(), null);
        }

        @Override
        public void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
            calls.add(callback);
        }

        @Override
        public PeerConnection connection(String peer) {
            throw new UnsupportedOperationException("nobody asks");
        }
    }
}
