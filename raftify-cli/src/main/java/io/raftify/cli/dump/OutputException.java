package io.raftify.cli.dump;

import java.io.IOException;
import java.util.Locale;

/** The output cannot be written. It has a type of its own so that no reader takes it for damage. */
public final class OutputException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    OutputException(IOException cause) {
        super(String.valueOf(cause.getMessage()), cause);
    }

    /** Whether the receiver has stopped reading. Java reports that only in the message. */
    public boolean isClosedPipe() {
        return String.valueOf(getMessage()).toLowerCase(Locale.ROOT).contains("pipe");
    }
}
