package io.raftify.replication.state;

import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.UnfitValueException;

/** A field of a replicated bean holds what cannot be written and read back as it is. Names the field and the remedy. */
public final class UnwritableStateException extends RuntimeException {

    UnwritableStateException(UnfitValueException cause) {
        super("The state cannot be written: " + cause.getMessage(), cause);
    }

    /** @param cause of Jackson, or of the value's own code, such as a list that computes its elements */
    UnwritableStateException(StateField field, RuntimeException cause) {
        super("The state of " + field + " cannot be written: " + Redacted.reason(cause), Redacted.cause(cause));
    }
}
