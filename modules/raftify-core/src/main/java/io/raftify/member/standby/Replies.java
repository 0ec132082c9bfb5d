package io.raftify.member.standby;

import com.google.protobuf.ByteString;
import io.raftify.member.wire.StandbyReply;
import io.raftify.member.wire.StandbyRequest;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The answering side of a {@link Conversation}. One thread takes the requests, and writes each reply to this stream. */
final class Replies extends OutputStream {

    /** A caller may sort and load a large table between two requests. */
    private static final long IDLE_SECONDS = 600;

    private record Call(StandbyRequest request, MemberTransport.Responder responder) {}

    /** A request, and the end of the conversation. */
    private final BlockingQueue<Call> calls = new ArrayBlockingQueue<>(2);

    private final ByteString.Output part = ByteString.newOutput();
    private final int partBytes;
    private final BooleanSupplier callerIsAlive;
    private MemberTransport.@Nullable Responder waiting;
    private volatile boolean ended;

    Replies(MemberTransport.Responder first, int partBytes, BooleanSupplier callerIsAlive) {
        this.waiting = first;
        this.partBytes = partBytes;
        this.callerIsAlive = callerIsAlive;
    }

    /** Callable from any thread. */
    synchronized boolean offer(StandbyRequest request, MemberTransport.Responder responder) {
        return !ended && calls.offer(new Call(request, responder));
    }

    /** Callable from any thread. */
    void abandon() {
        ended = true;
    }

    StandbyRequest next() throws IOException {
        try {
            for (int second = 0; second < IDLE_SECONDS && !ended; second++) {
                Call call = calls.poll(1, TimeUnit.SECONDS);
                if (call != null) {
                    waiting = call.responder;
                    return call.request;
                }
                if (!callerIsAlive.getAsBoolean()) {
                    break;
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        throw new IOException("the caller did not continue");
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int written = 0; written < length; ) {
            if (part.size() == partBytes) {
                send(true);
                if (!next().getMore()) {
                    throw new IOException("the caller did not read the reply");
                }
            }
            int count = Math.min(length - written, partBytes - part.size());
            part.write(bytes, offset + written, count);
            written += count;
        }
    }

    void endReply() {
        send(false);
    }

    private void send(boolean more) {
        Objects.requireNonNull(waiting)
                .answer(StandbyReply.newBuilder()
                        .setPart(part.toByteString())
                        .setMore(more)
                        .build()
                        .toByteString());
        waiting = null;
        part.reset();
    }

    /** Refuses the requests that have no reply yet. */
    void end(String reason) {
        synchronized (this) {
            ended = true;
        }
        if (waiting != null) {
            waiting.refuse(reason);
        }
        calls.forEach(call -> call.responder.refuse(reason));
    }
}
