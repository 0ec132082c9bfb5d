package io.raftify.storage.table;

import io.raftify.internal.DataLayout;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.ServiceLoader;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of the block files, created on first use.
 *
 * @param provider null to keep the blocks in the heap
 */
record TableDirectory(Path path, @Nullable BlockFileProvider provider, RoomCheck room) {

    private static final Logger log = LoggerFactory.getLogger(TableDirectory.class);

    /** Null without {@code raftify-lmdb}. Loads no native code. */
    static @Nullable BlockFileProvider findProvider() {
        return ServiceLoader.load(BlockFileProvider.class, BlockFileProvider.class.getClassLoader())
                .findFirst()
                .or(() -> ServiceLoader.load(BlockFileProvider.class).findFirst())
                .orElse(null);
    }

    /** Loads native code, so ask only once a table is used. */
    boolean isOnDisk() {
        return provider != null && provider.obstacle(dataDir()) == null;
    }

    Path dataDir() {
        return path.toAbsolutePath().resolveSibling(".").normalize();
    }

    /** Never zero, because of the variant bits. */
    private static long randomId() {
        return UUID.randomUUID().getLeastSignificantBits();
    }

    Path fileOf(long generation) {
        return path.resolve(HexFormat.of().toHexDigits(generation) + DataLayout.TABLE_FILE_SUFFIX);
    }

    Path temporaryFile() {
        return path.resolve(HexFormat.of().toHexDigits(randomId()) + DataLayout.TEMPORARY_SUFFIX);
    }

    void create() throws IOException {
        Files.createDirectories(path, OwnerOnly.directory(path));
    }

    BlockFile createFile(Path file, boolean synced) throws IOException {
        if (provider == null || !isOnDisk()) {
            return new HeapBlockFile();
        }
        create();
        return provider.create(file, synced);
    }

    /** @param sequence the number of its first transaction */
    Generation createGeneration(long sequence) throws IOException {
        long id = randomId();
        BlockFile file = null;
        try {
            file = createFile(fileOf(id), true);
            Generation created = Generation.create(id, fileOf(id), file, sequence);
            if (isOnDisk()) {
                DataDirectory.sync(path);
                DataDirectory.sync(path.toAbsolutePath().resolveSibling("."));
            } else if (provider != null) {
                log.warn(
                        "Stored maps and idempotency keys stay in the heap instead of {}. {}",
                        path,
                        provider.obstacle(dataDir()));
            }
            return created;
        } catch (IOException | RuntimeException failed) {
            if (file != null) {
                file.close();
            }
            delete(fileOf(id));
            throw failed;
        }
    }

    /** Opens the generation to which a delta applies. */
    Generation open(Manifest manifest, boolean writable) throws IOException {
        Path file = fileOf(manifest.generation());
        if (provider == null) {
            throw new IOException("The state includes the LMDB file " + file
                    + ", but io.raftify:raftify-lmdb is not on the class path." + " Add that dependency.");
        }
        if (!DurableFiles.exists(file)) {
            throw new DamagedTablesException(file, "it is missing");
        }
        return Generation.open(manifest, file, writable ? provider.open(file) : provider.read(file));
    }

    /** The files that this class names. */
    List<Path> list() throws IOException {
        return !DurableFiles.exists(path)
                ? List.of()
                : DurableFiles.list(path).stream()
                        .filter(file -> DataLayout.TABLE_FILE
                                .matcher(String.valueOf(file.getFileName()))
                                .matches())
                        .toList();
    }

    /** Like {@link #list}, for cleaning up, where an error is not fatal. */
    List<Path> files() {
        try {
            return list();
        } catch (IOException failed) {
            log.warn("Could not look for unused files in {}: {}. The next start retries.", path, failed.toString());
            return List.of();
        }
    }

    static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            log.warn("Could not delete the unused file {}: {}. The next start deletes it.", file, failed.toString());
        }
    }
}
