package io.raftify.replication.remote;

import com.google.protobuf.ByteString;
import io.raftify.client.wire.Retry;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.support.CallScope;
import io.raftify.seam.ClientCall;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Converts what one client sends for the retries of its commands. Thread-safe. */
public final class CallScopes {

    private static final int SECRET_BYTES = 16;

    private record Session(ByteString secret, long name) {}

    /** A client keeps its session for many commands. */
    private volatile @Nullable Session latest;

    /**
     * Returns the scope of a client's call.
     *
     * @param key the idempotency key; empty for none
     * @param timeout how long the client still waits; zero if it did not say
     */
    public CallScope of(String command, String key, @Nullable Retry retry, Duration timeout) {
        if (key.isEmpty()) {
            return new CallScope(null, null, null, command, timeout, false, false);
        }
        if (retry == null) {
            return new CallScope(key, null, null, command, timeout, false, false);
        }
        return new CallScope(
                key,
                retry.getYoung() ? null : ClientCall.keyed(retry.getIndex(), retry.getTimeMillis()),
                retry.getSequence() == 0 ? null : session(retry),
                command,
                timeout,
                true,
                false);
    }

    private ClientCall session(Retry retry) {
        if (retry.getSessionSecret().size() != SECRET_BYTES
                || retry.getSequence() < 0
                || retry.getAnsweredBelow() > retry.getSequence()) {
            throw RemoteMethods.rejected(
                    "The call has an invalid session. Fill in Retry as raft_service.proto describes, or omit it.");
        }
        long name = nameOf(retry.getSessionSecret());
        return new ClientCall(retry.getSessionIndex(), 0, name, retry.getSequence(), retry.getAnsweredBelow());
    }

    /** The log has only a hash of the secret, so nobody who reads it can use the session. */
    private long nameOf(ByteString secret) {
        Session session = latest;
        if (session == null || !session.secret().equals(secret)) {
            byte[] hash = Sha256.begin().digest(secret.toByteArray());
            session = new Session(secret, ByteBuffer.wrap(hash).getLong());
            latest = session;
        }
        return session.name();
    }
}
