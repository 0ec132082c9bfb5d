package io.raftify.replication.deploy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.replication.agreement.Agreement;
import io.raftify.replication.agreement.Entry;
import io.raftify.replication.agreement.Event;
import io.raftify.replication.wire.CommandOutcome;
import io.raftify.replication.wire.LeaderNote;
import io.raftify.seam.Referee;
import io.raftify.seam.Referee.Logged;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns the entries of the log into events, and feeds the running hash. Used by the thread that applies. */
final class LogReader {

    private final Referee.Member member;
    private final Agreement rules;
    private final RunningHash hash;

    /** By command with a finding, its first run that no seal has covered yet. */
    private final Map<String, Long> onTrial = new HashMap<>();

    private final Set<String> tried = new HashSet<>();

    // The entry that is being applied.

    private Logged logged = new Logged(0, 0, false, ByteBuffer.allocate(0));
    private LeaderNote note = LeaderNote.getDefaultInstance();

    /** Null unless the entry has reached the state machine. A command that was sent twice does so only once. */
    private Entry.@Nullable Command command;

    private boolean erratic;
    private boolean recorded;

    LogReader(Referee.Member member, Agreement rules, RunningHash hash) {
        this.member = member;
        this.rules = rules;
        this.hash = hash;
    }

    void begin(Logged entry) {
        // The entries of a batch have the same note.
        if (!entry.note().equals(logged.note())) {
            note = noteOf(entry);
        }
        logged = entry;
        command = null;
        erratic = false;
        recorded = false;
    }

    /** A note that cannot be read tells as little as none. */
    static LeaderNote noteOf(Logged entry) {
        try {
            return LeaderNote.parseFrom(entry.note().duplicate());
        } catch (InvalidProtocolBufferException unreadable) {
            return LeaderNote.getDefaultInstance();
        }
    }

    /** The entry is about to change the state. */
    Entry.Command running() {
        Entry.Command running = commandOf(logged, note);
        command = running;
        return running;
    }

    private Entry.Command commandOf(Logged entry, LeaderNote leaders) {
        if (leaders.getBuild() == 0) {
            return new Entry.Command(leaders.getEarlierBuild());
        }
        // A leader can be deposed and elected again between its note and the append.
        return new Entry.Command(leaders.getTerm() == entry.term() ? leaders.getBuild() : rules.deciding());
    }

    /** The build that decides the running command. */
    long decider() {
        return command == null ? Agreement.NONE : command.build();
    }

    /** Returns whether the running command counts as erratic. */
    boolean distrust(String name, boolean always) {
        if (!tried.contains(name)) {
            onTrial.putIfAbsent(name, logged.index());
        }
        erratic = always || !tried.contains(name);
        return erratic;
    }

    /** This member has had the leader's state at that mark. */
    void matched(long mark) {
        onTrial.forEach((name, first) -> {
            if (first < mark) {
                tried.add(name);
            }
        });
        onTrial.keySet().removeAll(tried);
    }

    /** The state was replaced, so no seal will show whether the commands that have run here were deterministic. */
    void replaced() {
        onTrial.clear();
    }

    boolean isOfPreview5() {
        return EntryWriter.isPreview5(note);
    }

    boolean hashesEvents() {
        return note.getHashesEvents();
    }

    void ran(CommandOutcome outcome, long resultHash, int events, boolean inRecord) {
        recorded = inRecord;
        if (note.getBuild() == 0) {
            // A member of an earlier release keeps no hash, so all members begin again after its commands.
            hash.restore(List.of(), List.of());
        } else {
            hash.add(logged.index(), outcome, resultHash, note.getHashesException(), events);
        }
    }

    /** @param maySkipMark whether a mark may be left out if the log has a later seal */
    Event.Applied end(boolean maySkipMark) {
        Entry.Content content = command != null ? command : contentOf(logged, note);
        if (content instanceof Entry.Mark mark) {
            hash.exclude(note.getMark().getVaryingList());
            content = maySkipMark && !mark.hold() && needsNoSeal() && isSealedLater() ? new Entry.Blank() : mark;
        }
        // No note will cover the command of an earlier release, so it covers itself.
        Entry.Note covered = command != null && note.getBuild() == 0 ? new Entry.Note(logged.index(), 0) : null;
        if (note.getCommand() != 0) {
            covered = new Entry.Note(note.getCommand(), note.getOutcomes());
        }
        return new Event.Applied(
                new Entry(logged.index(), logged.term(), content, covered),
                hash.total(),
                hash.totalDetails(),
                recorded,
                erratic);
    }

    /** An entry that the member reads without applying it. */
    Entry skipped(Logged entry) {
        LeaderNote leaders = noteOf(entry);
        Entry.Content content = entry.hasCommand() ? commandOf(entry, leaders) : contentOf(entry, leaders);
        return new Entry(entry.index(), entry.term(), content, null);
    }

    private static Entry.Content contentOf(Logged entry, LeaderNote leaders) {
        if (leaders.getProposedIn() != entry.term()) {
            return new Entry.Blank();
        }
        if (leaders.hasMark()) {
            return new Entry.Mark(leaders.getMark().getHold());
        }
        return leaders.hasSeal() ? Messages.read(leaders.getSeal()) : new Entry.Blank();
    }

    private boolean needsNoSeal() {
        return rules.summary().heldAfter() == Agreement.NEVER && !rules.report().wantsSeal();
    }

    /** Whether a later mark is sealed, with neither a hold nor a switch before that. A replay then needs no digest here. */
    private boolean isSealedLater() {
        Logged mark = null;
        for (long index = logged.index() + 1, last = member.commitIndex(); index <= last; index++) {
            Logged later = member.committed(index);
            Entry.Content content = later == null || later.hasCommand() ? null : contentOf(later, noteOf(later));
            if (content instanceof Entry.Mark next) {
                if (next.hold()) {
                    return false;
                }
                mark = later;
            } else if (content instanceof Entry.Seal seal && later != null) {
                if (seal.build() != rules.deciding()) {
                    return false;
                }
                if (mark != null && mark.index() == seal.mark() && mark.term() == later.term()) {
                    return true;
                }
            }
        }
        return false;
    }
}
