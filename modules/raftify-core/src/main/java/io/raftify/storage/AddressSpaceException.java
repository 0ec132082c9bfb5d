package io.raftify.storage;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A file could not be mapped into memory. The disk is not at fault, so callers pass on the message and add no advice of their own. */
@NullMarked
public final class AddressSpaceException extends IOException {

    private static final long serialVersionUID = 1L;

    public AddressSpaceException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the message of this exception if it is the failure or one of its causes, and otherwise null. */
    public static @Nullable String messageIn(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AddressSpaceException) {
                return cause.getMessage();
            }
        }
        return null;
    }
}
