package io.raftify.storage.table;

import java.io.IOException;
import java.nio.file.Path;

/** Opens block files. Found by {@link java.util.ServiceLoader}; {@code raftify-lmdb} provides it. */
public interface BlockFileProvider {

    /** Creates an empty file that only its owner may read. Unless it is synced, a crash may corrupt it. */
    BlockFile create(Path file, boolean synced) throws IOException;

    /** Opens an existing file for synced writes. The caller guarantees that there is no other writer. */
    BlockFile open(Path file) throws IOException;

    /** Opens a file without changing or locking it, also while a member writes to it. */
    BlockFile read(Path file) throws IOException;
}
