package io.raftify.storage.table;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Opens block files. Found by {@link java.util.ServiceLoader}; {@code raftify-lmdb} provides it. */
public interface BlockFileProvider {

    /** Why files cannot be written on this host; null if they can. Loads native code, which it may extract to the data directory. */
    @Nullable String obstacle(Path dataDir);

    /** The {@link #obstacle} that was found so far. Loads nothing and does not block. */
    @Nullable String knownObstacle();

    /** Predicts that there is no {@link #obstacle}, on an ordinary host without loading native code. */
    boolean seemsUsable(Path dataDir);

    /** Creates an empty file that only its owner may read. Unless it is synced, a crash may corrupt it. */
    BlockFile create(Path file, boolean synced) throws IOException;

    /** Opens an existing file for synced writes. The caller guarantees that there is no other writer. */
    BlockFile open(Path file) throws IOException;

    /** Opens a file without changing or locking it, also while a member writes to it. */
    BlockFile read(Path file) throws IOException;
}
