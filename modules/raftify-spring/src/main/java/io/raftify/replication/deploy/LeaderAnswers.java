package io.raftify.replication.deploy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.replication.agreement.Entry.Note;
import io.raftify.replication.agreement.Event;
import io.raftify.replication.wire.LeaderNote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The notes that the leader has sent with its read indexes. They cover answers for which the log has no note yet, so a follower compares
 * them before a linearizable query reads. A note that agrees costs no step of the rules, and no change of threads. Thread-safe.
 */
final class LeaderAnswers {

    /** A member that is further behind finds the older notes in its log. */
    private static final int MAX_PENDING = 1_024;

    private final Shell shell;

    /** Guarded by this, like the next field. */
    private final NavigableSet<Note> pending = new TreeSet<>(Comparator.comparingLong(Note::command));

    /** Whether the rules are about to learn of a note. Queries wait for that, because the rules may then close the gate. */
    private boolean posted;

    /** False while a query has nothing to compare or to wait for. */
    private volatile boolean busy;

    LeaderAnswers(Shell shell) {
        this.shell = shell;
    }

    /** A note that cannot be read tells as little as none. */
    void heard(byte[] bytes) {
        LeaderNote note;
        try {
            note = LeaderNote.parseFrom(bytes);
        } catch (InvalidProtocolBufferException unreadable) {
            return;
        }
        if (note.getCommand() != 0) {
            add(new Note(note.getCommand(), note.getOutcomes()));
        }
    }

    private synchronized void add(Note note) {
        pending.add(note);
        if (pending.size() > MAX_PENDING) {
            pending.pollFirst();
        }
        busy = true;
    }

    /** Whether the gate accounts for all notes about the commands that have run. Read the gate afterwards. */
    boolean areCompared() {
        return !busy || compare();
    }

    private synchronized boolean compare() {
        if (posted) {
            return false;
        }
        List<Note> doubtful = new ArrayList<>();
        while (!pending.isEmpty() && shell.ask(rules -> rules.hasRead(pending.first()))) {
            Note note = pending.first();
            pending.remove(note);
            if (!shell.ask(rules -> rules.mayServeReadersAfter(note))) {
                doubtful.add(note);
            }
        }
        posted = !doubtful.isEmpty();
        busy = posted || !pending.isEmpty();
        if (posted) {
            shell.post(() -> tell(doubtful));
        }
        return !posted;
    }

    private void tell(List<Note> notes) {
        notes.forEach(note -> shell.step(new Event.LeaderAnswered(note)));
        synchronized (this) {
            posted = false;
        }
    }
}
