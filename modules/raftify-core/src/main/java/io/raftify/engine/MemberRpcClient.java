package io.raftify.engine;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftify.member.wire.EngineAnswer;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries the engine's requests over the member's transport. */
final class MemberRpcClient implements RpcClient {

    private static final Logger log = LoggerFactory.getLogger(MemberRpcClient.class);

    /**
     * Held while the answer to a heartbeat is given to the engine. For a read round the engine sends all peers heartbeats with
     * one closure, puts an answer into it and then runs it: a second answer in between would be counted twice, and the
     * other one, perhaps a no, never.
     */
    private final Object heartbeatAnswers = new Object();

    private final InstallTimeouts installs = new InstallTimeouts();

    private volatile @Nullable MemberServices services;

    @Override
    public boolean init(RpcOptions options) {
        this.services = (MemberServices) ((NodeOptions) options).getServiceFactory();
        return true;
    }

    @Override
    public void shutdown() {
        // The transport is the member's and is closed by it.
    }

    /**
     * Yes, of every peer. A call to one that is away fails and is tried again. For a peer said to be away the engine would
     * keep a note instead, and a leader whose hand-over failed has lost it: the peer would get no entries when it is back.
     */
    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return true;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        return true;
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        // Streams outlive leaders; the transport keeps one to every peer.
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
        // Would be told of peers that are back. See checkConnection.
    }

    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMs) {
        throw new UnsupportedOperationException(
                "The engine calls like this only to find out whether there is a connection");
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint, Object request, @Nullable InvokeContext context, InvokeCallback callback, long timeoutMs)
            throws RemotingException {
        MessageKind kind = MessageKind.of(request);
        if (kind == null) {
            throw new RemotingException(
                    "Not a request between members: " + request.getClass().getName());
        }
        MemberServices current = Objects.requireNonNull(services, "the engine initialises it first");
        String refusal = current.rules().silence();
        if (refusal == null) {
            refusal = current.rules().refusalOfOutgoing(endpoint.getIp(), MessageKind.describe(request));
        }
        if (refusal != null) {
            throw failed(refusal);
        }
        if (request instanceof RequestVoteRequest vote
                && vote.getPreVote()
                && !current.succession().asks()) {
            throw failed("no votes are asked for: another candidate goes first");
        }
        if (request instanceof RequestVoteRequest vote && !vote.getPreVote()) {
            String promised = current.promise().refusal();
            if (current.promise().askedByLeader(vote)) {
                kind = MessageKind.VOTE_AFTER_HAND_OVER;
            } else if (promised != null) {
                throw failed("no votes are asked for: " + promised);
            }
        }
        if (request instanceof TimeoutNowRequest handOver) {
            // Before anybody can act on it.
            current.lease().handsOver(handOver.getTerm());
        }
        MessageKind sentAs = kind;
        LeaderLease.Sent sent = request instanceof AppendEntriesRequest append
                ? current.lease().sending(endpoint.getIp(), append.getTerm())
                : null;
        Reading reading = reading(current, sent, request);
        InvokeCallback given = isHeartbeat(request) ? oneAtATime(callback) : callback;
        MemberTransport.Callback onAnswer = (answer, failure) -> complete(sentAs, reading, given, answer, failure);
        Duration timeout = Duration.ofMillis(timeoutMs);
        if (request instanceof InstallSnapshotRequest install) {
            install(current, endpoint.getIp(), install, timeout, onAnswer);
            return;
        }
        ByteString payload = ((Message) request).toByteString();
        if (sent != null && sent.waived()) {
            payload = LeaseWaiver.addTo(payload);
        }
        current.transport().call(endpoint.getIp(), sentAs.number(), payload, timeout, onAnswer);
    }

    private void install(
            MemberServices current,
            String peer,
            InstallSnapshotRequest request,
            Duration engineTimeout,
            MemberTransport.Callback onAnswer) {
        Duration timeout = installs.next(peer, engineTimeout, current.tables().storedBytes());
        int kind = MessageKind.INSTALL_SNAPSHOT.number();
        InstallCall call = new InstallCall(
                (left, callback) -> current.transport().call(peer, kind, request.toByteString(), left, callback),
                () -> current.storedTerm() == request.getTerm()
                        && current.rules().silence() == null,
                timeout,
                installs.watching(peer, timeout, onAnswer));
        call.send();
    }

    private InvokeCallback oneAtATime(InvokeCallback callback) {
        return new InvokeCallback() {
            @Override
            public void complete(@Nullable Object result, @Nullable Throwable failure) {
                if (failure != null) {
                    // Puts nothing into the closure, and may come while the engine holds locks of its own.
                    callback.complete(result, failure);
                    return;
                }
                synchronized (heartbeatAnswers) {
                    callback.complete(result, null);
                }
            }

            @Override
            public @Nullable Executor executor() {
                return callback.executor();
            }
        };
    }

    private static boolean isHeartbeat(Object request) {
        return request instanceof AppendEntriesRequest append && append.getEntriesCount() == 0 && !append.hasData();
    }

    /** The engine takes the text for a format, and what a peer or a disk says may have a percent sign in it. */
    private static String unformatted(String text) {
        return text.replace('%', '\uFF05');
    }

    private static RemotingException failed(String why) {
        return new RemotingException(unformatted(why));
    }

    private interface Reading {
        /** @param promise how long the peer is bound by an append that it has accepted; zero if it does not say */
        Object apply(Object answer, Duration promise);
    }

    /** What becomes of an answer before the engine sees it. To be asked for before the request is sent. */
    private static Reading reading(MemberServices services, LeaderLease.@Nullable Sent sent, Object request) {
        if (sent != null) {
            return (answer, promise) -> {
                if (answer instanceof AppendEntriesResponse taken) {
                    sent.answered(taken.getTerm(), promise);
                }
                return answer;
            };
        }
        if (request instanceof RequestVoteRequest vote && vote.getPreVote()) {
            // A leader was heard meanwhile: the engine would begin an election all the same, and end that leader's
            // term.
            return (answer, promise) -> answer instanceof RequestVoteResponse granted
                            && granted.getGranted()
                            && services.promise().refusal() != null
                    ? granted.toBuilder().setGranted(false).build()
                    : answer;
        }
        return (answer, promise) -> answer;
    }

    private static void complete(
            MessageKind kind,
            Reading reading,
            InvokeCallback callback,
            @Nullable ByteString answer,
            @Nullable CallFailure failure) {
        Object result = null;
        Throwable error = null;
        if (failure != null || answer == null) {
            String message = failure != null ? failure.message() : "no answer";
            error = failure != null && failure.kind() == CallFailure.Kind.TIMED_OUT
                    ? new InvokeTimeoutException(unformatted(message))
                    : failed(message);
        } else {
            try {
                EngineAnswer parsed = EngineAnswer.parseFrom(answer);
                result = reading.apply(parse(kind, parsed), Duration.ofMillis(parsed.getPromiseMillis()));
            } catch (InvalidProtocolBufferException notOurs) {
                error = failed("The answer could not be read: " + notOurs.getMessage());
            }
        }
        Object outcome = result;
        Throwable problem = error;
        Executor executor = callback.executor();
        try {
            if (executor != null) {
                executor.execute(() -> callback.complete(outcome, problem));
            } else {
                callback.complete(outcome, problem);
            }
        } catch (RejectedExecutionException closing) {
            log.debug("An answer came while the member was closing: {}", kind);
        }
    }

    private static Object parse(MessageKind kind, EngineAnswer answer) throws InvalidProtocolBufferException {
        if (answer.hasError()) {
            return ErrorResponse.newBuilder()
                    .setErrorCode(answer.getError().getCode())
                    .setErrorMsg(unformatted(answer.getError().getText()))
                    .build();
        }
        return kind.parseAnswer(answer.getMessage());
    }
}
