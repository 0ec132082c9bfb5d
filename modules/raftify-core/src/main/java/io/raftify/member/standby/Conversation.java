package io.raftify.member.standby;

import com.google.protobuf.ByteString;
import io.raftify.member.common.MemberCall;
import io.raftify.member.wire.StandbyReply;
import io.raftify.member.wire.StandbyRequest;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** The calling side of a series of requests to one peer, whose replies may have any length. Used by one thread. */
final class Conversation implements AutoCloseable {

    private static final long POLL_MILLIS = 50;

    private final MemberTransport transport;
    private final String peer;
    private final Duration timeout;
    private final BooleanSupplier alive;
    private final long id = ThreadLocalRandom.current().nextLong();

    /**
     * Sends nothing yet.
     *
     * @param timeout for each part of a reply
     * @param alive false ends a wait early
     */
    Conversation(MemberTransport transport, String peer, Duration timeout, BooleanSupplier alive) {
        this.transport = transport;
        this.peer = peer;
        this.timeout = timeout;
        this.alive = alive;
    }

    /** The reply must be read to its end before the next request. An exception names the peer, unless its cause is local. */
    InputStream request(StandbyRequest.Builder request) throws IOException {
        return new Reply(call(request));
    }

    private StandbyReply call(StandbyRequest.Builder request) throws IOException {
        if (!alive.getAsBoolean()) {
            throw new IOException(peer + " does not answer");
        }
        CompletableFuture<ByteString> answer = new CompletableFuture<>();
        send(request, (bytes, failure) -> {
            if (bytes != null) {
                answer.complete(bytes);
            } else {
                answer.completeExceptionally(new IOException(failure == null ? "no answer" : failure.message()));
            }
        });
        while (true) {
            try {
                return StandbyReply.parseFrom(answer.get(POLL_MILLIS, TimeUnit.MILLISECONDS));
            } catch (TimeoutException pending) {
                if (!alive.getAsBoolean()) {
                    throw new IOException(peer + " does not answer", pending);
                }
            } catch (ExecutionException failed) {
                throw new IOException(
                        "the call to " + peer + " failed: "
                                + Objects.requireNonNull(failed.getCause()).getMessage(),
                        failed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IOException("the wait was interrupted", interrupted);
            }
        }
    }

    private void send(StandbyRequest.Builder request, MemberTransport.Callback callback) {
        transport.call(
                peer, MemberCall.STANDBY, request.setConversation(id).build().toByteString(), timeout, callback);
    }

    /** If the message is lost, the peer ends the conversation after a timeout. */
    @Override
    public void close() {
        send(StandbyRequest.newBuilder().setClose(true), (answer, failure) -> {});
    }

    private final class Reply extends InputStream {

        private InputStream part;
        private boolean more;

        Reply(StandbyReply first) {
            part = first.getPart().newInput();
            more = first.getMore();
        }

        private InputStream current() throws IOException {
            while (more && part.available() == 0) {
                StandbyReply next = call(StandbyRequest.newBuilder().setMore(true));
                part = next.getPart().newInput();
                more = next.getMore();
            }
            return part;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return length == 0 ? 0 : current().read(bytes, offset, length);
        }
    }
}
