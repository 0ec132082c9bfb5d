package io.raftify.cli.migration;

import java.io.IOException;

/** The migration is rejected. The message gives the cause and the action. */
public final class MigrationException extends IOException {

    private static final long serialVersionUID = 1L;

    public MigrationException(String message) {
        super(message);
    }
}
