package io.raftify.node;

import java.time.Duration;

/**
 * A state machine that can abandon a command that does not return. It runs as an ordinary state machine.
 *
 * @deprecated members no longer give up commands; implement {@link StateMachine#apply(CommittedCommand)}
 */
@Deprecated
public interface GivingUpStateMachine extends StateMachine {

    /** Applies a committed command. The verdict is always {@link Verdict#COUNTS}. */
    byte[] apply(long index, long term, byte[] command, Verdict verdict);

    @Override
    default byte[] apply(long index, long term, byte[] command) {
        return apply(index, term, command, Verdict.COUNTS);
    }

    /** No longer called. */
    long givenUpBy(byte[] entry);

    /** No longer called. */
    boolean end(long index, Duration since);
}
