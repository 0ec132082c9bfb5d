package io.raftify.client;

import io.raftify.client.wire.MemberInfo;
import io.raftify.client.wire.Retry;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How the cluster recognizes the attempts of one command. It is chosen when the command is written, because it depends on the cluster's
 * format level, and is fixed once an attempt may have been applied. Thread-safe.
 */
final class CallIdentity {

    /** Too short for a cluster to evict a key, unless its budget is tiny. */
    private static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Members members;
    private final ClientSessions sessions;
    private final String command;
    private final boolean ownKey;
    private final boolean resolvable;
    private @Nullable Retry retry;
    private boolean unknown;
    private boolean requested;
    private int replacements;
    private long youngUntil;

    /**
     * Creates the identity of a command that was not sent yet.
     *
     * @param ownKey whether the client generated the key, so that no other call has it
     * @param resolvable whether the command may be sent again after it has ended with an unknown outcome
     */
    CallIdentity(Members members, String command, boolean ownKey, boolean resolvable) {
        this.members = members;
        this.sessions = members.sessions();
        this.command = command;
        this.ownKey = ownKey;
        this.resolvable = resolvable;
    }

    /**
     * Returns what the next attempt must carry; null if it would not be recognized there.
     *
     * @param maybeApplied whether another attempt of this request may have been applied
     */
    synchronized @Nullable Retry stamp(Pulse member, boolean streamed, boolean maybeApplied) {
        MemberInfo info = streamed ? member.info() : null;
        if (retry != null && (maybeApplied || unknown)) {
            return (hasSession() && info == null)
                            || replacements != members.cluster().replacements()
                    ? null
                    : aged(retry);
        }
        if (retry != null) {
            sessions.settle(retry);
        }
        long now = System.nanoTime();
        Pulse source = info != null ? member : members.lastReporter();
        // By an old position or none, even the first retry would look too late.
        youngUntil = info != null || source.reportedSince(now - YOUNG_NANOS) ? now : now + YOUNG_NANOS;
        replacements = members.cluster().replacements();
        retry = ownKey && info != null && info.getSessions() && !sessions.needsKey(command)
                ? sessions.begin(source.position())
                : source.position().build();
        return aged(retry);
    }

    private Retry aged(Retry fixed) {
        return System.nanoTime() - youngUntil < 0
                ? fixed.toBuilder().setYoung(true).build()
                : fixed;
    }

    synchronized boolean hasSession() {
        return retry != null && retry.getSequence() != 0;
    }

    /** Returns whether the command was requested before. Its caller was then told that it may have been applied. */
    synchronized boolean beginRequest() {
        unknown |= requested;
        requested = true;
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
