package io.raftify.replication.deploy;

import io.raftify.replication.agreement.Entry;
import io.raftify.replication.agreement.Event;
import org.jspecify.annotations.NullMarked;

/**
 * Decides how far {@code raftify.replay.accept-through} lets the rules trust a replay. The property names a command. It also covers the
 * rest of that command's term, which can hold seals and unanswered commands. Used between entries and by the thread that applies.
 */
@NullMarked
final class AcceptedReplay {

    private final long through;

    private boolean inForce;

    /** The term of the last entry that the property names. */
    private long term;

    AcceptedReplay(long through) {
        this.through = through;
    }

    /** Continues the clause of a wait. */
    static String remedy(long lastCommand) {
        return ". This member has replayed commands of that build, and nothing confirms their effect. If your edit does not change"
                + " that effect, restart with raftify.replay.accept-through=" + lastCommand;
    }

    /** The member continues after that index. */
    void loaded(Shell shell, long snapshotIndex, boolean caughtUp) {
        if (through > 0 && shell.hasUsableState()) {
            inForce = through > snapshotIndex && !caughtUp;
            shell.step(new Event.Trusted(inForce ? Math.max(through, shell.member.storedIndex()) : 0));
        }
    }

    /** An operator has chosen the member's state, so the trust no longer depends on the property. */
    void overruled() {
        inForce = false;
    }

    /** Ends the trust at the first command that shows that the property is left from an earlier crash. */
    void applied(Shell shell, Entry entry) {
        if (entry.index() <= through) {
            term = entry.term();
        }
        boolean later = entry.content() instanceof Entry.Command && entry.term() > term;
        if (inForce && (later || shell.unverified)) {
            inForce = false;
            shell.step(new Event.Trusted(0));
        }
    }
}
