package io.raftify.storage.table;

import java.io.IOException;
import java.nio.file.Path;

/** A file of the tables is missing, or does not hold what was written to it. */
public final class DamagedTablesException extends IOException {

    private static final long serialVersionUID = 1L;

    public DamagedTablesException(Path file, String finding) {
        super("The table file " + file + " is damaged: " + finding + ".");
    }
}
