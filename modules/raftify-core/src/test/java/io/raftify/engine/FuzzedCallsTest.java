package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftify.fuzz.Fuzz;
import io.raftify.member.ConnectedTransport;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.wire.EngineAnswer;
import io.raftify.member.wire.EngineError;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What members say to each other, once it is not what they would say. */
class FuzzedCallsTest {

    /**
     * An entry's description is a message within a message, and takes two bytes at least; reading it takes several hundred, most of
     * them for a moment. It stays in proportion.
     */
    private static final int BYTES_PER_BYTE = 256;

    @Test
    void a_request_or_an_answer_of_the_engine_is_read_or_refused() {
        for (MessageKind kind : MessageKind.values()) {
            Fuzz.target("requests " + kind, EngineMessages.requests(kind))
                    .refusingBy(InvalidProtocolBufferException.class)
                    .allocating(BYTES_PER_BYTE, 256 << 10)
                    .oneOf(6)
                    .run(bytes -> kind.parseRequest(ByteString.copyFrom(bytes)));
            Fuzz.target("answers " + kind, EngineMessages.answers(kind))
                    .refusingBy(InvalidProtocolBufferException.class)
                    .allocating(BYTES_PER_BYTE, 256 << 10)
                    .oneOf(6)
                    .run(bytes -> kind.parseAnswer(ByteString.copyFrom(bytes)));
        }
    }

    @Test
    void the_engine_gets_one_message_or_one_error_for_any_answer_of_a_peer() {
        Answering peer = new Answering();
        NodeOptions options = new NodeOptions();
        options.setServiceFactory(new MemberServices(
                new Consensus.Parts(null, null, peer, null, new IdleReplica(), new OpenRules()),
                null,
                new LeaderLease("n1", () -> Set.of("n1", "n2"), Duration.ofSeconds(1), () -> 0),
                new LeaderPromise(Duration.ofSeconds(1), () -> 0, () -> false, any -> false),
                IdleCandidate.succession()));
        MemberRpcClient client = new MemberRpcClient();
        client.init(options);
        List<byte[]> answers = new ArrayList<>();
        for (byte[] answer : EngineMessages.answers(MessageKind.APPEND)) {
            answers.add(EngineAnswer.newBuilder()
                    .setMessage(ByteString.copyFrom(answer))
                    .build()
                    .toByteArray());
        }
        answers.add(EngineAnswer.newBuilder()
                .setError(EngineError.newBuilder().setCode(1015).setText("no"))
                .build()
                .toByteArray());

        Fuzz.target("engine answers", answers).run(bytes -> {
            AtomicInteger ends = new AtomicInteger();
            AtomicReference<Object> result = new AtomicReference<>();
            AtomicReference<Throwable> error = new AtomicReference<>();
            peer.next = ByteString.copyFrom(bytes);
            client.invokeAsync(
                    EngineNames.peerId("n2").getEndpoint(),
                    AppendEntriesRequest.getDefaultInstance(),
                    null,
                    new InvokeCallback() {
                        @Override
                        public void complete(Object answer, Throwable problem) {
                            ends.incrementAndGet();
                            result.set(answer);
                            error.set(problem);
                        }

                        @Override
                        public Executor executor() {
                            return null;
                        }
                    },
                    1_000);

            assertThat(ends).hasValue(1);
            if (error.get() == null) {
                assertThat(result.get()).isInstanceOf(Message.class);
            } else {
                assertThat(error.get()).isInstanceOf(RemotingException.class);
            }
        });
    }

    @Test
    void every_call_of_a_peer_gets_one_answer_or_one_refusal() {
        List<byte[]> calls = new ArrayList<>();
        for (MessageKind kind : MessageKind.values()) {
            for (byte[] request : EngineMessages.requests(kind)) {
                byte[] call = new byte[request.length + 1];
                call[0] = (byte) kind.number();
                System.arraycopy(request, 0, call, 1, request.length);
                calls.add(call);
            }
        }
        NodeImpl notStarted = new NodeImpl("group", new PeerId("n1", 1));
        try (InboundCalls inbound = new InboundCalls(
                "n1",
                notStarted,
                new OpenRules(),
                new LeaderPromise(Duration.ofSeconds(1), () -> 0, () -> false, any -> false),
                IdleCandidate.succession(),
                NodeImpl::handleAppendEntriesRequest,
                () -> Long.MAX_VALUE)) {
            Fuzz.target("calls", calls).oneOf(4).run(bytes -> {
                int kind = bytes.length == 0 ? 0 : Byte.toUnsignedInt(bytes[0]);
                ByteString payload = ByteString.copyFrom(bytes).substring(Math.min(1, bytes.length));
                CompletableFuture<Boolean> end = new CompletableFuture<>();
                inbound.receive("n2", kind, payload, new MemberTransport.Responder() {
                    @Override
                    public void answer(ByteString answer) {
                        assertThat(end.complete(true)).as("the first end").isTrue();
                    }

                    @Override
                    public void refuse(String reason) {
                        assertThat(end.complete(false)).as("the first end").isTrue();
                    }
                });
                end.get(25, TimeUnit.SECONDS);
            });
        }
    }

    /** A peer whose answer is given, and after it another one for ever. */
    private static final class Answering extends ConnectedTransport {

        private @Nullable ByteString next;
        private @Nullable ByteString then;

        @Override
        public synchronized void call(String peer, int kind, ByteString payload, Duration timeout, Callback callback) {
            ByteString answer = next != null ? next : then;
            next = null;
            if (answer != null) {
                callback.complete(answer, null);
            } else {
                callback.complete(null, new CallFailure(CallFailure.Kind.UNKNOWN, "nothing scripted"));
            }
        }
    }
}
