package io.raftify.cli;

import io.raftify.internal.FileAccess;
import java.nio.file.Path;

/** Something was not done; the message says why, and the exit code what kind of reason it is. */
final class Failure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The cluster refused it, and nothing was done. */
    static final int REFUSED = 1;

    /** Not all of it is done yet; the same again goes on. */
    static final int NOT_YET = 3;

    /** No member answered, or none that lets this caller do it. */
    static final int NO_ANSWER = 4;

    private final int exitCode;
    private final long index;

    Failure(int exitCode, String message) {
        this(exitCode, message, 0);
    }

    Failure(int exitCode, String message, long index) {
        super(message);
        this.exitCode = exitCode;
        this.index = index;
    }

    /** The parameter {@code index} with which the next request continues this one; 0 if it needs none. */
    long index() {
        return index;
    }

    /** Replaces this failure if the files that the command reads are not accessible, because that can look like damage. */
    Failure unlessDenied(Path source) {
        String denied = FileAccess.deniedToReader(source);
        return denied == null ? this : new Failure(NO_ANSWER, denied);
    }

    int exitCode() {
        return exitCode;
    }
}
