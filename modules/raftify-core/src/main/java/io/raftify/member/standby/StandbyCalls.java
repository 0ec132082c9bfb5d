package io.raftify.member.standby;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.apply.Applier;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.StandbyRequest;
import io.raftify.node.RaftNodeSettings;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the conversations of peers, each on a thread of its own. */
final class StandbyCalls implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(StandbyCalls.class);

    private static final int PART_BYTES = 256 << 10;
    private static final int THREADS = 16;
    private static final int QUEUED = 1_024;

    /** A seal needs a digest, which can take seconds for a large state. */
    private static final long SEAL_SECONDS = 30;

    private final Applier applier;
    private final PeerWatch peers;
    private final int partBytes;

    private final ExecutorService copies;
    private final ExecutorService queries;
    private final Map<Long, Replies> open = new ConcurrentHashMap<>();

    /** A peer makes one copy at a time, so a new one ends the previous. */
    private final Map<String, Replies> lastCopy = new ConcurrentHashMap<>();

    StandbyCalls(RaftNodeSettings settings, Applier applier, PeerWatch peers) {
        this.applier = applier;
        this.peers = peers;
        this.partBytes = Math.min(PART_BYTES, settings.maxFrameSize() / 2);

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
        if (replies == null && (request.hasOpen() || request.hasQuery())) {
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
            (request.hasQuery() ? queries : copies).execute(() -> converse(peer, request, replies));
        } catch (RejectedExecutionException busy) {
            open.remove(request.getConversation());
            replies.end("it is busy or closing");
        }
    }

    private void converse(String peer, StandbyRequest first, Replies replies) {
        String reason = "the conversation has ended";
        try {
            if (first.hasOpen()) {
                try (StateSource source = fix(peer, first.getOpen())) {
                    source.serve(replies);
                }
            } else {
                replies.write(applier.referee().answer(first.getQuery().toByteArray()));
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

    /** Waits until the referee lets the state out. */
    private StateSource fix(String peer, StandbyRequest.Open request) throws IOException {
        CompletableFuture<StateSource> fixed = new CompletableFuture<>();
        applier.referee().copyRequested(peer, request.getAtLeast(), allowed -> {
            try {
                if (!allowed) {
                    fixed.completeExceptionally(new IOException("it has no usable state either"));
                } else if (!fixed.isDone()) {
                    StateSource source = new StateSource(applier, applier.position(), request.getBase());
                    if (!fixed.complete(source)) {
                        source.close();
                    }
                }
            } catch (RuntimeException unwritable) {
                fixed.completeExceptionally(unwritable);
            }
        });
        try {
            return fixed.orTimeout(SEAL_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            throw new IOException(
                    Objects.requireNonNullElse(cause.getMessage(), "its state was not sealed in time"), cause);
        }
    }

    /** Does not interrupt, which would close the files that a thread is reading. */
    @Override
    public void close() {
        copies.shutdown();
        queries.shutdown();
        open.values().forEach(Replies::abandon);
    }
}
