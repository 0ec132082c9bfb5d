package io.raftify.storage.lmdb;

import io.raftify.storage.OwnerOnly;
import io.raftify.storage.table.BlockFile;
import io.raftify.storage.table.BlockFileProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a member's tables in LMDB, whatever its log store. {@link #read} does not load the native library. */
public final class LmdbBlockFileProvider implements BlockFileProvider {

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
}
