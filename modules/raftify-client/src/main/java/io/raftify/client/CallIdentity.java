package io.raftify.client;

import io.raftify.client.wire.MemberInfo;
import io.raftify.client.wire.Retry;
import org.jspecify.annotations.Nullable;

/**
 * How the cluster recognizes the attempts of one command. It is chosen when the command is written, because it depends on the cluster's
 * format level, and is fixed once an attempt may have been applied. Thread-safe.
 */
final class CallIdentity {

    private final ClientSessions sessions;
    private final String command;
    private final boolean ownKey;
    private final boolean resolvable;
    private @Nullable Retry retry;
    private boolean unknown;

    /**
     * Creates the identity of a command that was not sent yet.
     *
     * @param ownKey whether the client generated the key, so that no other call has it
     * @param resolvable whether the command may be sent again after it has ended with an unknown outcome
     */
    CallIdentity(ClientSessions sessions, String command, boolean ownKey, boolean resolvable) {
        this.sessions = sessions;
        this.command = command;
        this.ownKey = ownKey;
        this.resolvable = resolvable;
    }

    /**
     * Returns what the next attempt must carry; null if that member, or a unary call, would ignore it.
     *
     * @param maybeApplied whether another attempt of this request may have been applied
     */
    synchronized @Nullable Retry stamp(Pulse member, boolean streamed, boolean maybeApplied) {
        MemberInfo info = streamed ? member.info() : null;
        if (retry != null && (maybeApplied || unknown)) {
            return hasSession() && info == null ? null : retry;
        }
        if (retry != null) {
            sessions.settle(retry);
        }
        retry = ownKey && info != null && info.getSessions() && !sessions.needsKey(command)
                ? sessions.begin(member.position())
                : member.position().build();
        return retry;
    }

    synchronized boolean hasSession() {
        return retry != null && retry.getSequence() != 0;
    }

    /** Whether an earlier request of this command ended with an unknown outcome. */
    synchronized boolean isUnknown() {
        return unknown;
    }

    synchronized void rejected(String type) {
        if (type.equals(Protocol.KEY_REQUIRED)) {
            sessions.requireKey(command);
        } else if (type.equals(Protocol.EXPIRED) && retry != null) {
            sessions.retire(retry);
        }
    }

    synchronized void ended(boolean outcomeKnown) {
        unknown |= resolvable && !outcomeKnown;
        if (retry != null && unknown) {
            sessions.retire(retry);
        } else if (retry != null) {
            sessions.settle(retry);
        }
    }
}
