package io.raftify.member.calls;

import io.raftify.member.dedup.CommandId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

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

    /**
     * The oldest unanswered command and all later ones that a log may hold, smallest first. Members may have to keep the outcome of each. The
     * value says whether the command was answered.
     */
    private final Map<Long, Boolean> lead = new LinkedHashMap<>();

    private long last;
    private boolean retired;

    /** Whether it is retired only for its lead. The members then keep many outcomes, until a later entry of it says that they were answered. */
    private boolean owesLastCall;

    /** The sequence of the latest attempt at that entry; 0 if there was none. */
    private long lastCall;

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
        if (owesLastCall && lead.isEmpty()) {
            lastCall = sequence;
        }
        lead.put(sequence, false);
        long oldest = lead.keySet().iterator().next();
        if (!retired && lead.size() > LONGEST_LEAD) {
            retired = true;
            owesLastCall = true;
        }
        return new Begun(new CommandId(name, sequence), oldest);
    }

    /**
     * The command has ended with a known outcome, and a log may hold its entry.
     *
     * @return whether one more call should begin in this retired session, so that the members can forget its outcomes
     */
    synchronized boolean answered(CommandId id) {
        lead.replace(id.sequence(), true);
        if (id.sequence() == lastCall) {
            owesLastCall = false;
        }
        return shortenLead();
    }

    /** Like {@link #answered}, for a command that is known to be in no log. No member keeps its outcome, or learns anything from it. */
    synchronized boolean refused(CommandId id) {
        lead.remove(id.sequence());
        return shortenLead();
    }

    /** Returns whether the last call is due. */
    private boolean shortenLead() {
        Iterator<Boolean> answered = lead.values().iterator();
        while (answered.hasNext() && answered.next()) {
            answered.remove();
        }
        return owesLastCall && lead.isEmpty();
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
