package io.raftify.storage.lmdb;

import io.raftify.node.NodeStartException;
import io.raftify.storage.OwnerOnly;
import io.raftify.storage.table.BlockFile;
import io.raftify.storage.table.BlockFileProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Keeps a member's tables in LMDB, whatever its log store. {@link #read} does not load the native library. */
public final class LmdbBlockFileProvider implements BlockFileProvider {

    /** A JVM has one attempt to load the library. */
    private static boolean attempted;

    private static volatile @Nullable String failure;

    @Override
    public @Nullable String obstacle(Path dataDir) {
        return load(dataDir);
    }

    @Override
    public @Nullable String knownObstacle() {
        return failure;
    }

    @Override
    public boolean seemsUsable(Path dataDir) {
        return NativeLibrary.isOrdinaryHost() || obstacle(dataDir) == null;
    }

    @Override
    public BlockFile create(Path file, boolean synced) throws IOException {
        Files.createFile(file, OwnerOnly.file(file));
        return LmdbBlockFile.open(file, synced);
    }

    @Override
    public BlockFile open(Path file) throws IOException {
        // LMDB trusts its tree, so it is checked first. The blocks are in overflow pages, which this does not read.
        read(file).close();
        return LmdbBlockFile.open(file, true);
    }

    @Override
    public BlockFile read(Path file) throws IOException {
        return BlockFileReader.open(file);
    }

    private static synchronized @Nullable String load(Path dataDir) {
        if (!attempted) {
            try {
                NativeLibrary.load(dataDir);
            } catch (NodeStartException failed) {
                failure = String.valueOf(failed.getMessage());
            }
            attempted = true;
        }
        return failure;
    }
}
