package io.raftify.replication.agreement;

import io.raftify.replication.agreement.Entry.Command;
import io.raftify.replication.agreement.Entry.Note;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What this member's commands have returned, and how that compares with the leader's notes and with the replay record. */
final class OwnOutcomes {

    private final LogPosition log;

    /** This member's running hashes that no note or seal has covered yet. */
    private final Deque<Note> unchecked = new ArrayDeque<>();

    /** The running hash after the last entry that was applied, including the details. */
    private long detailedHash;

    /** The last command that was answered with the outcome that it has here, as the replay record shows. */
    private long lastAnswered;

    /** The last command of another build that the replay record does not have. */
    private long lastUnrecorded;

    /** The command that the deciding build did not finish here; 0 if there is none, or if a note shows that a leader has finished it. */
    private long unfinished;

    /** The last command whose note this member has contradicted. */
    private long lastContradiction;

    /** The last command that may give every member another state. */
    private long lastErratic;

    /** The last command up to which a read index has shown that callers got other outcomes than this member has. */
    private long lastOtherAnswer;

    OwnOutcomes(LogPosition log) {
        this.log = log;
    }

    /** @param ofOtherBuild whether the entry is a command that another build decides */
    void add(Event.Applied applied, boolean ofOtherBuild) {
        Entry entry = applied.entry();
        detailedHash = applied.outcomes() + applied.details();
        if (entry.content() instanceof Command) {
            unchecked.add(new Note(entry.index(), applied.outcomes()));
            lastAnswered = applied.recorded() ? entry.index() : lastAnswered;
            lastErratic = applied.erratic() ? entry.index() : lastErratic;
            lastUnrecorded = ofOtherBuild && !applied.recorded() ? entry.index() : lastUnrecorded;
        }
    }

    /** Compares a note of the log with this member's outcomes. Returns false if they contradict it. */
    boolean check(Note note) {
        if (note.command() >= unfinished) {
            unfinished = 0;
        }
        if (matches(note)) {
            return true;
        }
        lastContradiction = note.command();
        return false;
    }

    private boolean matches(Note note) {
        while (!unchecked.isEmpty() && unchecked.element().command() <= note.command()) {
            Note own = unchecked.remove();
            if (own.command() == note.command()) {
                return own.outcomes() == note.outcomes();
            }
        }
        // An earlier note or a seal has covered that command.
        return true;
    }

    /** Compares the note of a read index. That note is not in the log, and the result may only vary, so the member stays confirmed. */
    void checkAnswer(Note answered) {
        if (differFrom(answered)) {
            lastOtherAnswer = Math.max(lastOtherAnswer, answered.command());
        }
    }

    boolean differFrom(Note answered) {
        for (Iterator<Note> latest = unchecked.descendingIterator(); latest.hasNext(); ) {
            Note own = latest.next();
            if (own.command() <= answered.command()) {
                return own.command() == answered.command() && own.outcomes() != answered.outcomes();
            }
        }
        return false;
    }

    /** The latest unchecked hash that covers no command after that one; null if there is none. */
    @Nullable Note latestThrough(long command) {
        for (Iterator<Note> latest = unchecked.descendingIterator(); latest.hasNext(); ) {
            Note note = latest.next();
            if (note.command() <= command) {
                return note;
            }
        }
        return null;
    }

    /** The member has matched the seal of that mark, which covers the outcomes before it. */
    void confirmBefore(long mark) {
        unchecked.removeIf(note -> note.command() < mark);
    }

    /** @param command 0 if there is none */
    void setUnfinished(long command) {
        unfinished = command;
    }

    long detailedHash() {
        return detailedHash;
    }

    long lastAnswered() {
        return lastAnswered;
    }

    List<Note> unchecked() {
        return List.copyOf(unchecked);
    }

    // A seal settles whatever has happened before its mark.

    boolean hasUnsettledContradiction() {
        return lastContradiction > log.sealedMark();
    }

    boolean hasUnsettledErraticCommand() {
        return lastErratic > log.sealedMark();
    }

    boolean hasUnsettledOtherAnswer() {
        return lastOtherAnswer > log.sealedMark();
    }

    boolean hasUnsettledUnrecordedCommand() {
        return lastUnrecorded > log.sealedMark();
    }

    boolean hasUnsettledUnfinishedCommand() {
        return unfinished > log.sealedMark();
    }

    /** The member has given up the state that these hashes describe. */
    void dropUnchecked() {
        unchecked.clear();
    }

    void returnTo(Summary summary) {
        unchecked.clear();
        unchecked.addAll(summary.unchecked());
    }

    /** The state was replaced, so nothing that is known about earlier outcomes describes it. */
    void forgetFindings() {
        lastAnswered = 0;
        lastUnrecorded = 0;
        unfinished = 0;
        lastContradiction = 0;
        lastErratic = 0;
        lastOtherAnswer = 0;
    }
}
