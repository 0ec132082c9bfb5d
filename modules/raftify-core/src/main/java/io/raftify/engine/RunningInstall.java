package io.raftify.engine;

import com.google.protobuf.ByteString;
import io.raftify.transport.MemberTransport.Responder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A request to install a snapshot that the engine has not answered yet. Its answer goes to the latest repetition of the request. The engine
 * must not see a repetition, because it would block one more thread for each until the download ends. Thread-safe.
 */
@NullMarked
final class RunningInstall implements Responder {

    private final ByteString request;

    /** Null once the request is answered. */
    private @Nullable Responder latest;

    RunningInstall(ByteString request, Responder responder) {
        this.request = request;
        this.latest = responder;
    }

    /** Returns false if the request is another one, or if the answer has left. A request names its leader, term and snapshot. */
    boolean join(ByteString repeated, Responder responder) {
        Responder replaced;
        synchronized (this) {
            if (latest == null || !request.equals(repeated)) {
                return false;
            }
            replaced = latest;
            latest = responder;
        }
        replaced.refuse("the leader has repeated this request");
        return true;
    }

    @Override
    public void answer(ByteString payload) {
        Responder responder = take();
        if (responder != null) {
            responder.answer(payload);
        }
    }

    @Override
    public void refuse(String reason) {
        Responder responder = take();
        if (responder != null) {
            responder.refuse(reason);
        }
    }

    private synchronized @Nullable Responder take() {
        Responder responder = latest;
        latest = null;
        return responder;
    }
}
