package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Agreement.NEVER;
import static io.raftify.replication.agreement.Agreement.NONE;
import static io.raftify.replication.agreement.Invariants.require;

import io.raftify.replication.agreement.Entry.Command;
import io.raftify.replication.agreement.Entry.Mark;
import io.raftify.replication.agreement.Entry.Note;
import io.raftify.replication.agreement.Entry.Seal;
import io.raftify.replication.agreement.Summary.Loss;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the log says, up to the last entry that was applied or passed over. */
final class LogPosition {

    private static final int MAX_REPLACED = 16;

    private long index;
    private long term;
    private long lastCommand;
    private Seal lastSeal = Summary.INITIAL.lastSeal();

    /** The builds that a switch has replaced, oldest first. */
    private List<Long> replaced = List.of();

    /** The mark that waits for its seal, or 0. A later mark or a new term cancels it. */
    private long openMark;

    private boolean markHolds;

    /** No answer that depends on a command after this entry may leave any member yet. */
    private long heldAfter = NEVER;

    /** The highest index so far. It is ahead of {@link #index} while the member applies entries again after a load. */
    private long reached;

    long index() {
        return index;
    }

    long term() {
        return term;
    }

    long lastCommand() {
        return lastCommand;
    }

    Seal lastSeal() {
        return lastSeal;
    }

    /** The mark of the last seal. */
    long sealedMark() {
        return lastSeal.mark();
    }

    long openMark() {
        return openMark;
    }

    long heldAfter() {
        return heldAfter;
    }

    long deciding() {
        return lastSeal.build();
    }

    boolean mayTakeCommandsWith(long candidate) {
        return candidate == deciding() || deciding() == NONE;
    }

    boolean isReplaced(long build) {
        return replaced.contains(build);
    }

    boolean isHolding() {
        return heldAfter != NEVER;
    }

    /** Whether a seal covers the last command. */
    boolean isSealed() {
        return lastCommand < lastSeal.mark();
    }

    /** Whether the member has read this entry before, and has then loaded an earlier state. */
    boolean isRepetition(Entry entry) {
        return entry.index() <= reached;
    }

    /** Whether the member has read an entry of that term, and has nothing to apply again. */
    boolean hasCaughtUpWith(long ledTerm) {
        return term == ledTerm && index == reached;
    }

    /** Learns what the entry says. A seal is left to {@link #seal}, because it can arrive before its turn or before the member's digest. */
    void read(Entry entry) {
        index = entry.index();
        reached = Math.max(reached, index);
        if (entry.term() != term) {
            term = entry.term();
            openMark = 0;
        }
        if (entry.content() instanceof Command command) {
            lastCommand = index;
            if (command.build() != deciding()) {
                // This is the first command of a cluster, or a leader of an earlier release has taken it.
                replaced = List.of();
                lastSeal = new Seal(lastSeal.mark(), lastSeal.digest(), command.build());
            }
        } else if (entry.content() instanceof Mark mark) {
            open(mark);
        }
    }

    private void open(Mark mark) {
        openMark = index;
        markHolds = mark.hold();
        if (markHolds) {
            // The hold begins here and not at the seal, because commands between the two would otherwise be answered
            // without a seal.
            heldAfter = Math.min(heldAfter, index);
        }
    }

    /** Closes the open mark with its seal. Returns whether that seal is a switch. */
    boolean seal(Seal seal) {
        // The first command of a cluster can overtake a seal that names no build yet.
        long successor = seal.build() == NONE ? deciding() : seal.build();
        boolean isSwitch = successor != deciding() && deciding() != NONE;
        if (isSwitch) {
            replaceBuild(successor);
        }
        lastSeal = new Seal(seal.mark(), seal.digest(), successor);
        heldAfter = markHolds ? seal.mark() : NEVER;
        openMark = 0;
        return isSwitch;
    }

    private void replaceBuild(long successor) {
        List<Long> builds = new ArrayList<>(replaced);
        builds.remove(Long.valueOf(successor));
        builds.add(deciding());
        replaced = List.copyOf(builds.subList(Math.max(0, builds.size() - MAX_REPLACED), builds.size()));
    }

    /** This position, together with what the member knows about its state here. */
    Summary summaryWith(@Nullable Digest captured, List<Note> unchecked, @Nullable Loss loss) {
        return new Summary(
                index,
                term,
                lastCommand,
                lastSeal,
                replaced,
                openMark,
                markHolds,
                heldAfter,
                captured,
                unchecked,
                loss);
    }

    /** Continues the log from the place that the summary describes. */
    void returnTo(Summary summary) {
        index = summary.index();
        term = summary.term();
        lastCommand = summary.lastCommand();
        lastSeal = summary.lastSeal();
        replaced = summary.replaced();
        openMark = summary.openMark();
        markHolds = summary.markHolds();
        heldAfter = summary.heldAfter();
        reached = Math.max(reached, index);
    }

    void checkInvariants() {
        require(
                lastCommand <= index && index <= reached && openMark <= index,
                "nothing is known beyond the last entry");
        require(heldAfter >= lastSeal.mark(), "what is sealed is not held");
        require(!replaced.contains(deciding()), "the deciding build is not replaced");
    }
}
