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

    /**
     * Members forget a command once 100,000 later ones of its session are applied, and those of another queue can overtake it. So a session is
     * retired when its oldest unanswered command is this far behind.
     */
    private static final int LONGEST_LEAD = 50_000;

    private final CommandId.Session name;

    /** Of these the outcome is not here yet, or unknown. Smallest first, as they were added. */
    private final Set<Long> unanswered = new LinkedHashSet<>();

    private long last;
    private boolean retired;

    /** Whether it is retired only for its lead. The members then keep many outcomes, until a later entry of it says that they were answered. */
    private boolean owesLastCall;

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
        long oldest = unanswered.iterator().next();
        if (!retired && sequence - oldest >= LONGEST_LEAD) {
            retired = true;
            owesLastCall = true;
        }
        return new Begun(new CommandId(name, sequence), oldest);
    }

    /** Returns true, at most once, if one more call should begin in this retired session, so that the members can forget its outcomes. */
    synchronized boolean answered(CommandId id) {
        unanswered.remove(id.sequence());
        boolean due = owesLastCall && unanswered.isEmpty();
        owesLastCall &= !due;
        return due;
    }

    /** Nothing new begins in it. */
    synchronized void retire() {
        retired = true;
        owesLastCall = false;
    }

    synchronized boolean isRetired() {
        return retired;
    }
}
