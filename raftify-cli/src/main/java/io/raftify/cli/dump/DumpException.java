package io.raftify.cli.dump;

/** The source cannot be dumped. The message gives the cause and the action. */
public final class DumpException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    DumpException(String message) {
        super(message);
    }
}
