package io.raftify.member.calls;

import io.raftify.member.dedup.CommandId;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A session from the side of its proposer, which counts the commands in it. Once the outcome of one of them is unknown, the
 * session is retired: its outcomes are kept until they expire, and new commands get a session whose outcomes can be
 * forgotten when they were answered. Thread-safe.
 */
final class CallerSession {

    private final CommandId.Session name;

    /** Of these the outcome is not here yet, or unknown. Smallest first, as they were added. */
    private final Set<Long> unanswered = new LinkedHashSet<>();

    private long last;
    private boolean retired;

    CallerSession(CommandId.Session name) {
        this.name = name;
    }

    /**
     * A command that begins.
     *
     * @param answeredBelow every smaller sequence was answered
     */
    record Begun(CommandId id, long answeredBelow) {}

    synchronized Begun begin() {
        // Together: a sequence that others do not see yet must not fall below what they call answered.
        long sequence = ++last;
        unanswered.add(sequence);
        return new Begun(new CommandId(name, sequence), unanswered.iterator().next());
    }

    synchronized void answered(CommandId id) {
        unanswered.remove(id.sequence());
    }

    /** Nothing new begins in it. */
    synchronized void retire() {
        retired = true;
    }

    synchronized boolean isRetired() {
        return retired;
    }
}
