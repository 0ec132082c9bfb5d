package io.raftify.client;

import com.google.protobuf.ByteString;
import io.raftify.client.wire.Retry;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Numbers the commands of one client, so that members need not store a key for each. Thread-safe. */
final class ClientSessions {

    /** Members keep every outcome after a session's oldest open command. This is well below their limit of 100,000. */
    private static final int MAX_WINDOW = 2 * Members.MAX_PENDING_CALLS;

    private static final int SECRET_BYTES = 16;

    private final SecureRandom random = new SecureRandom();
    private final Map<String, Boolean> allowed = new ConcurrentHashMap<>();
    private ByteString secret = ByteString.EMPTY;
    private long index;
    private long last;

    /** The sequences of the current session that may be sent again, in ascending order. */
    private final Set<Long> open = new LinkedHashSet<>();

    /** True until a member has answered the command. If the rejection of a session were lost, the call could not change to a key. */
    boolean needsKey(String command) {
        return !allowed.getOrDefault(command, false);
    }

    /** Has no effect after {@link #requireKey}, because members can differ during a deployment. */
    void allowSession(String command) {
        allowed.putIfAbsent(command, true);
    }

    void requireKey(String command) {
        allowed.put(command, false);
    }

    /** Adds the next sequence to a position in the log. */
    synchronized Retry begin(Retry.Builder position) {
        if (secret.isEmpty() || (!open.isEmpty() && last - open.iterator().next() >= MAX_WINDOW)) {
            byte[] bytes = new byte[SECRET_BYTES];
            random.nextBytes(bytes);
            secret = ByteString.copyFrom(bytes);
            index = position.getIndex();
            last = 0;
            open.clear();
        }
        open.add(++last);
        return position.setSessionSecret(secret)
                .setSessionIndex(index)
                .setSequence(last)
                .setAnsweredBelow(open.iterator().next())
                .build();
    }

    /** The command will not be sent again, so the next one lets members drop its outcome. */
    synchronized void settle(Retry command) {
        if (command.getSessionSecret().equals(secret)) {
            open.remove(command.getSequence());
        }
    }

    /** Later commands get another session, so members keep the outcomes of this one until it expires. */
    synchronized void retire(Retry command) {
        if (command.getSessionSecret().equals(secret)) {
            secret = ByteString.EMPTY;
        }
    }
}
