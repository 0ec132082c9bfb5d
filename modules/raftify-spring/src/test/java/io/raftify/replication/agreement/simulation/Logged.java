package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Entry;
import org.jspecify.annotations.Nullable;

/**
 * An entry, with the ground truth about the log up to and including it.
 *
 * @param call null unless the entry is a command
 * @param voters the voters, as bits
 * @param deciding the id of the deciding build, or 0
 * @param replaced the ids of the replaced builds, as bits
 * @param noted the leader's state at the command of the last note
 * @param sealed the leader's state at the mark of the last seal
 * @param amnesty the last seal that an operator has ordered, or that an only voter has appended with an incomplete replay record
 * @param guess the last switch to a state that only the member which answered last could vouch for
 */
record Logged(
        Entry entry,
        @Nullable Call call,
        int voters,
        int lastCommand,
        int deciding,
        int replaced,
        State noted,
        State sealed,
        int sealedMark,
        int amnesty,
        int guess) {

    static Logged origin(int voters) {
        return new Logged(
                new Entry(0, 0, new Entry.Blank(), null), null, voters, 0, 0, 0, State.INITIAL, State.INITIAL, 0, 0, 0);
    }

    int index() {
        return (int) entry.index();
    }

    /** Whether that state descends from the last note and the last seal. */
    boolean allows(State state) {
        State atMark = state.at(sealedMark);
        return state.at(noted.command()).outcomes() == noted.outcomes()
                && atMark.value() == sealed.value()
                && atMark.outcomes() == sealed.outcomes();
    }
}
