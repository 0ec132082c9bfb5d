package io.raftify.member.standby;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.apply.ApplyParts;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.StandbyRequest;
import io.raftify.node.RaftNodeSettings;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the conversations of peers, each on a thread of its own. */
final class StandbyCalls implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(StandbyCalls.class);

    private static final int PART_BYTES = 256 << 10;
    private static final int THREADS = 16;
    private static final int QUEUED = 1_024;

    private final ApplyParts apply;
    private final Consensus consensus;
    private final PeerWatch peers;
    private final int partBytes;
    private final Duration catchUp;
    private final ExecutorService copies;
    private final ExecutorService queries;
    private final Map<Long, Replies> open = new ConcurrentHashMap<>();

    /** A peer makes one copy at a time, so a new one ends the previous. */
    private final Map<String, Replies> lastCopy = new ConcurrentHashMap<>();

    StandbyCalls(RaftNodeSettings settings, Consensus consensus, ApplyParts apply, PeerWatch peers) {
        this.apply = apply;
        this.consensus = consensus;
        this.peers = peers;
        this.partBytes = Math.min(PART_BYTES, settings.maxFrameSize() / 2);
        this.catchUp = settings.electionTimeout();
        this.copies = MemberThreads.pool(settings.nodeId() + "-copies", THREADS, THREADS);
        this.queries = MemberThreads.pool(settings.nodeId() + "-queries", THREADS, QUEUED);
    }

    void receive(String peer, ByteString payload, MemberTransport.Responder responder) {
        StandbyRequest request;
        try {
            request = StandbyRequest.parseFrom(payload);
        } catch (InvalidProtocolBufferException unreadable) {
            responder.refuse("the request cannot be read");
            return;
        }
        Replies replies = open.get(request.getConversation());
        if (replies == null && (request.hasOpen() || request.hasQuestion() || request.hasQuery())) {
            begin(peer, request, new Replies(responder, partBytes, () -> peers.isHeard(peer)));
        } else if (replies == null || !replies.offer(request, responder)) {
            responder.refuse("the conversation has ended");
        }
    }

    private void begin(String peer, StandbyRequest request, Replies replies) {
        Replies previous = request.hasOpen() ? lastCopy.put(peer, replies) : null;
        if (previous != null) {
            previous.abandon();
        }
        open.put(request.getConversation(), replies);
        try {
            (request.hasQuery() ? queries : copies).execute(() -> converse(request, replies));
        } catch (RejectedExecutionException busy) {
            open.remove(request.getConversation());
            replies.end("it is busy or closing");
        }
    }

    private void converse(StandbyRequest first, Replies replies) {
        String reason = "the conversation has ended";
        try {
            if (first.hasOpen()) {
                try (StateSource source = fix(first.getOpen())) {
                    source.serve(replies);
                }
            } else {
                ByteString question = first.hasQuery() ? first.getQuery() : first.getQuestion();
                replies.write(apply.applier().state().stateMachine().standby().answer(question.toByteArray()));
                replies.endReply();
            }
        } catch (IOException | RuntimeException failed) {
            log.debug("A conversation with a standby has failed", failed);
            reason = String.valueOf(failed.getMessage());
        } finally {
            open.remove(first.getConversation());
            replies.end(reason);
        }
    }

    private StateSource fix(StandbyRequest.Open request) throws IOException {
        Polling.until(catchUp, "it is behind", () -> {
            apply.applied().reached(apply.engineApplied(consensus));
            return apply.applied().known() >= request.getAtLeast()
                    || apply.parking().parked() != null;
        });
        if (apply.applied().known() < request.getAtLeast()) {
            throw new IOException("it does not apply the log either");
        }
        return apply.applier().ifFaithful(index -> new StateSource(apply.applier(), index, request.getBase()));
    }

    /** Does not interrupt, which would close the files that a thread is reading. */
    @Override
    public void close() {
        copies.shutdown();
        queries.shutdown();
        open.values().forEach(Replies::abandon);
    }
}
