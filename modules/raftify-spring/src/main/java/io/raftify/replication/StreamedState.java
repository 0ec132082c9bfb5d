package io.raftify.replication;

import io.raftify.node.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * A bean with {@linkplain io.raftify.annotation.ReplicatedCommand commands} that writes its own state into snapshots and
 * reads it back, for state that is too large, or of too special a form, for fields marked
 * {@link io.raftify.annotation.ReplicatedState}. It may have such fields beside it. A restore creates new objects, so no such field of
 * any bean may refer to a mutable object that only these bytes restore. Store its id instead.
 *
 * <p>The bytes go to the disk as they are written and come from there as they are read: a snapshot does not hold them in memory,
 * and there may be as many as the disk has room for. They are part of the persistent format, so begin them with a version
 * of your own. An atomic command that can change this state first calls {@link #snapshot}. If that command throws, the
 * bytes are written and restored, through a temporary file in the data directory if they exceed 1 MiB. So the data
 * directory needs room for one more copy. Return a frequent refusal as a value, which needs no rollback.
 *
 * <pre>{@code
 * @Component
 * class Ledger implements StreamedState {
 *
 *     private PersistentVector<Line> lines = PersistentVector.empty();
 *
 *     @Override
 *     public StateSnapshot snapshot() {
 *         PersistentVector<Line> fixed = lines;          // a reference is enough: it never changes
 *         return out -> write(fixed, out);               // later, while further commands run
 *     }
 *
 *     @Override
 *     public void restore(InputStream in) throws IOException {
 *         lines = read(in);
 *     }
 * }
 * }</pre>
 */
public interface StreamedState {

    /**
     * Fixes the state as it is now. Called on the bean itself while no command runs, and all wait until it returns: make it
     * quick, and leave the writing to what is returned. That is called at most once, usually on another thread, while further
     * commands change the bean. So it may refer to no object that a command can change: copy the mutable elements of a collection too.
     */
    StateSnapshot snapshot();

    /**
     * Replaces the whole state by what a snapshot wrote, on this member or another one. Called while neither commands nor
     * queries run, after the digest over the bytes was found right. It may read the bean's replicated fields, which are
     * restored before it. Streamed states are restored in the order of their bean names. It may change objects that an earlier
     * {@link #snapshot} refers to, because raftify first writes the rest of that snapshot to a temporary file. That snapshot
     * fails if this takes more than 10 s.
     *
     * @param in ends where the bean's own bytes end, and its {@code available()} counts them exactly; need not be closed
     * @throws IOException if the bytes cannot be used. The member then stops with that reason, and answers no query: it
     *     cannot know what the bean has changed by then
     */
    void restore(InputStream in) throws IOException;

    /**
     * A digest of the state as it is now, the same on every member whose state is the same. Called while no command runs.
     * Members compare it to find out whether they have diverged; null leaves the state out of that. A bean that does not
     * override this method causes the warning {@code checkSkipped}. It also tells whether an inner command has changed the state before
     * its exception was caught, so it must cover the whole state. Without a digest, an unchanged state must write the same bytes each time.
     */
    default byte @Nullable [] digest() {
        return null;
    }
}
