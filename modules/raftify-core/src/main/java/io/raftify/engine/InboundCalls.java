package io.raftify.engine;

import com.alipay.sofa.jraft.core.Elections;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.storage.FileService;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.PeerRules;
import io.raftify.transport.MemberTransport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the calls of peers to the engine's node, without the engine's own request processors.
 *
 * <p>Guard G1. The engine's processor for appends numbers requests and holds answers back until all earlier ones are
 * there; after a reconnect, late answers of the old connection fall into the numbering of the new one and every later
 * answer waits for ever. Here each peer has one lane, in which its appends are handled in the order of its stream, and
 * every answer goes out when it is ready: the leader's replicator puts them in order itself.
 *
 * <p>Every request and every answer passes the member's {@link PeerRules} (guards G2 and G3).
 */
final class InboundCalls implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(InboundCalls.class);

    /** Handles one append request; called in the order of the peer's stream. */
    @FunctionalInterface
    interface AppendHandler {

        /** @return the answer, or null if it is given to {@code done} later */
        @Nullable Message handle(NodeImpl node, AppendEntriesRequest request, RpcRequestClosure done);

        /** Like {@link #handle}, for the snapshot that a leader sends in place of appends. */
        default @Nullable Message install(NodeImpl node, InstallSnapshotRequest request, RpcRequestClosure done) {
            return node.handleInstallSnapshot(request, done);
        }
    }

    private final String memberId;
    private final NodeImpl node;
    private final PeerRules rules;
    private final LeaderPromise promise;
    private final Succession succession;
    private final AppendHandler appends;
    private final LongSupplier storedTerm;
    private final Map<String, ExecutorService> appendLanes = new ConcurrentHashMap<>();

    /** Votes wait for the log to be on disk, so they must not hold up anything else. */
    private final ExecutorService votes;

    /** An install waits until the whole snapshot is fetched; a second one must be able to replace the first. */
    private final ExecutorService installs;

    private final ExecutorService files;
    private @Nullable RunningInstall install;

    InboundCalls(
            String memberId,
            NodeImpl node,
            PeerRules rules,
            LeaderPromise promise,
            Succession succession,
            AppendHandler appends,
            LongSupplier storedTerm) {
        this.memberId = memberId;
        this.node = node;
        this.rules = rules;
        this.promise = promise;
        this.succession = succession;
        this.appends = appends;
        this.storedTerm = storedTerm;
        this.votes = MemberThreads.pool(memberId + "-votes", 2, 256);
        this.installs = MemberThreads.pool(memberId + "-install", 2, 16);
        this.files = MemberThreads.pool(memberId + "-files", 1, 256);
    }

    void receive(String peer, int number, ByteString payload, MemberTransport.Responder responder) {
        MessageKind kind = MessageKind.of(number);
        if (kind == null) {
            responder.refuse("this member does not know calls of kind " + number + "; it may be an older version");
            return;
        }
        String refusal = rules.silence();
        if (refusal != null) {
            responder.refuse(refusal);
            return;
        }
        Executor worker = switch (kind) {
            case APPEND -> TermProbe.is(payload) ? Runnable::run : lane(peer);
            case VOTE, VOTE_AFTER_HAND_OVER, TIMEOUT_NOW -> votes;
            case INSTALL_SNAPSHOT -> installs;
            case GET_FILE -> files;
        };
        MemberTransport.Responder caller =
                kind == MessageKind.INSTALL_SNAPSHOT ? beginInstall(payload, responder) : responder;
        if (caller == null) {
            return;
        }
        try {
            worker.execute(() -> handle(peer, kind, payload, caller));
        } catch (RejectedExecutionException full) {
            caller.refuse("too many calls of kind " + kind + " are waiting");
        }
    }

    /** Returns null if the request has joined the install that is under way. */
    private synchronized @Nullable RunningInstall beginInstall(
            ByteString request, MemberTransport.Responder responder) {
        if (install != null && install.join(request, responder)) {
            return null;
        }
        install = new RunningInstall(request, responder);
        return install;
    }

    private ExecutorService lane(String peer) {
        return appendLanes.computeIfAbsent(peer, name -> MemberThreads.lane(memberId + "-append-from-" + name));
    }

    private void handle(String peer, MessageKind kind, ByteString payload, MemberTransport.Responder responder) {
        Message request;
        try {
            request = kind.parseRequest(payload);
        } catch (InvalidProtocolBufferException malformed) {
            log.warn("Refused a {} of member {} that could not be read: {}", kind, peer, malformed.getMessage());
            responder.refuse("the " + kind + " could not be read: " + malformed.getMessage());
            return;
        }
        String notYet = rules.refusalOfIncoming(peer, MessageKind.describe(request));
        if (notYet != null) {
            responder.refuse(notYet);
            return;
        }
        PeerAnswer answer = new PeerAnswer(peer, responder, rules, storedTerm, promise.length());
        try {
            Message ready = dispatch(peer, kind, request, new RpcRequestClosure(answer));
            if (ready != null) {
                answer.sendResponse(ready);
            }
        } catch (RuntimeException unexpected) {
            String refusal = rules.silence();
            if (refusal != null) {
                // It came in just before the member began to stop, and found the engine half gone.
                answer.refuseUnlessAnswered(refusal);
                return;
            }
            log.warn("The engine could not handle a {} of member {}", kind, peer, unexpected);
            answer.refuseUnlessAnswered("the " + kind + " could not be handled: " + unexpected);
        }
    }

    private @Nullable Message dispatch(String peer, MessageKind kind, Message request, RpcRequestClosure done) {
        if (request instanceof AppendEntriesRequest probe && TermProbe.is(probe)) {
            return TermProbe.response(probe, storedTerm.getAsLong());
        }
        if (request instanceof AppendEntriesRequest append) {
            promise.heard(peer, append.getTerm(), LeaseWaiver.isOn(append));
            return appends.handle(node, append, done);
        }
        if (request instanceof RequestVoteRequest vote) {
            return vote.getPreVote() ? preVote(peer, vote) : vote(kind, vote);
        }
        if (request instanceof InstallSnapshotRequest install) {
            return appends.install(node, install, done);
        }
        if (request instanceof TimeoutNowRequest timeoutNow) {
            promise.handedOver(timeoutNow.getTerm());
            return node.handleTimeoutNowRequest(timeoutNow, done);
        }
        Message part = FileService.getInstance().handleGetFile((GetFileRequest) request, done);
        if (part instanceof GetFileResponse failed
                && failed.getErrorResponse().getErrorCode() == RaftError.EIO.getNumber()) {
            // The peer's engine would take EIO for a failure of its own disk, and stop.
            return failed.toBuilder()
                    .setErrorResponse(
                            failed.getErrorResponse().toBuilder().setErrorCode(RaftError.EINTERNAL.getNumber()))
                    .build();
        }
        if (part instanceof ErrorResponse failed && failed.getErrorCode() == RaftError.EIO.getNumber()) {
            return failed.toBuilder()
                    .setErrorCode(RaftError.EINTERNAL.getNumber())
                    .build();
        }
        return part;
    }

    private Message preVote(String peer, RequestVoteRequest vote) {
        // The engine's leader would grant it after one follower's silence, although the others still respond.
        if (promise.refusal() != null || node.isLeader(false) || !succession.admits(peer, vote)) {
            return notGranted(vote);
        }
        Elections.expireLeader(node); // The promise has decided, and may end before the engine's timeout.
        return node.handlePreVoteRequest(vote);
    }

    private Message vote(MessageKind kind, RequestVoteRequest vote) {
        boolean released = kind == MessageKind.VOTE_AFTER_HAND_OVER;
        if (!released && promise.refusal() != null) {
            return notGranted(vote);
        }
        Message answer = node.handleRequestVoteRequest(vote);
        // Once more: had a leader's append been taken meanwhile, but before the vote, this member would now break the
        // promise that lies in it. The vote stays on this member's disk, and nobody gets to know of it.
        return !released && promise.refusal() != null ? notGranted(vote) : answer;
    }

    /** With a term below the candidate's, which tells it nothing new. */
    private static Message notGranted(RequestVoteRequest vote) {
        return RequestVoteResponse.newBuilder()
                .setTerm(vote.getTerm() - 1)
                .setGranted(false)
                .build();
    }

    @Override
    public void close() {
        appendLanes.values().forEach(ExecutorService::shutdownNow);
        votes.shutdownNow();
        installs.shutdownNow();
        files.shutdownNow();
    }
}
