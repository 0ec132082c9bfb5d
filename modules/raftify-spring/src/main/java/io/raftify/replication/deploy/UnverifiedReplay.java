package io.raftify.replication.deploy;

import org.jspecify.annotations.NullMarked;

/**
 * The commands that another build has answered, and that this build has replayed without a digest to compare. Equal outcomes do not prove
 * an equal state, so these commands give the member no claim to take over.
 *
 * @param first the first of them
 * @param last the last command of the replay
 */
@NullMarked
record UnverifiedReplay(long first, long last) {

    /** Continues the clause of a wait. */
    String remedy() {
        return ". This member has replayed the entries from " + first
                + " on with another build, and no digest confirms their"
                + " effect. If your edit does not change that effect, restart with raftify.replay.accept-through="
                + last;
    }
}
