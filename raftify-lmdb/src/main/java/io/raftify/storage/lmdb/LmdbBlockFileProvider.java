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

    @Override
    public @Nullable String obstacle() {
        return Loaded.FAILURE;
    }

    @Override
    public boolean seemsUsable() {
        return NativeLibrary.isOrdinaryHost() || obstacle() == null;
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

    /** A JVM has one attempt to load the library. */
    private static final class Loaded {
        static final @Nullable String FAILURE = load();

        private static @Nullable String load() {
            try {
                NativeLibrary.load();
                return null;
            } catch (NodeStartException failed) {
                return String.valueOf(failed.getMessage());
            }
        }
    }
}
