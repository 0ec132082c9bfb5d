package io.raftify.storage;

import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStartException;
import io.raftify.node.StorageType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines which store wrote a data directory, without changing or locking it. The type is a line of
 * {@code member.id}. Directories created before that line existed are recognized by their files.
 */
public final class StoredType {

    /** The subdirectory in which a migration stages its output. It is removed last. */
    public static final String INCOMPLETE_MIGRATION = DataLayout.INCOMPLETE_MIGRATION;

    private static final String FIELD = "storage=";

    private static final String MIGRATE = "raftify migrate OLD NEW";

    private StoredType() {}

    /**
     * Returns the store type, or null if the directory has no log or the log of an unknown store.
     *
     * @throws NodeStartException if the directory cannot be read or {@linkplain #isLegacy needs a migration}
     */
    public static @Nullable String of(Path dataDir) {
        String recorded = recorded(dataDir);
        return recorded != null ? recorded : inferred(logFiles(dataDir));
    }

    /** Whether preview 1 wrote the directory. Its log is in LMDB, in a layout that only the migration reads. */
    public static boolean isLegacy(Path dataDir) {
        List<String> identity = identity(dataDir);
        if (identity.stream().anyMatch(line -> line.startsWith("disk-id="))) {
            return false;
        }
        return identity.stream().anyMatch(line -> line.startsWith("incarnation="))
                || logFiles(dataDir).contains("data.mdb");
    }

    /** Returns a member's identity record as a store of the given type keeps it. */
    public static byte[] identityFor(byte[] identity, String type) {
        String others = new String(identity, StandardCharsets.UTF_8).replaceAll("(?m)^" + FIELD + ".*\n", "");
        return (others + FIELD + type + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Rejects the directory of another store.
     *
     * @param type null for a custom store that does not state its type; its files may resemble a built-in store's
     */
    static void require(Path dataDir, @Nullable String type) {
        String found = type == null ? recorded(dataDir) : of(dataDir);
        if (found != null && !found.equals(type)) {
            throw new NodeStartException(
                    NodeStartException.Reason.UNKNOWN_FORMAT,
                    "The data directory " + dataDir + " holds a '" + found + "' store, but raftify.storage.type is "
                            + (type == null ? "a custom store" : "'" + type + "'")
                            + ". Nothing was changed. Remove the setting or set it to '" + found
                            + "'. To change the store type, run: " + MIGRATE + " --to "
                            + (type == null ? "TYPE" : type));
        }
    }

    private static @Nullable String recorded(Path dataDir) {
        if (Files.exists(dataDir.resolve(INCOMPLETE_MIGRATION))) {
            throw new NodeStartException(
                    NodeStartException.Reason.UNKNOWN_FORMAT,
                    "The data directory " + dataDir + " holds an incomplete migration. Run the same '" + MIGRATE
                            + "' again.");
        }
        if (isLegacy(dataDir)) {
            throw new NodeStartException(
                    NodeStartException.Reason.UNKNOWN_FORMAT,
                    "The data directory " + dataDir + " was written by raftify preview 1, whose LMDB log must"
                            + " be migrated. Nothing was changed. Stop every member, run '" + MIGRATE
                            + "' on each data directory, and set raftify.data-dir to NEW.");
        }
        return identity(dataDir).stream()
                .filter(line -> line.startsWith(FIELD))
                .map(line -> line.substring(FIELD.length()))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable String inferred(List<String> files) {
        // First, because preview 2 left RocksDB's files beside a file log when started with the wrong type.
        if (files.stream().anyMatch(DataLayout.LOG_FILE.asMatchPredicate())) {
            return StorageType.FILE;
        }
        if (files.stream()
                .anyMatch(name -> name.equals(DataLayout.ROCKSDB_CURRENT)
                        || name.startsWith(DataLayout.ROCKSDB_MANIFEST_PREFIX))) {
            return "rocksdb";
        }
        return files.contains(DataLayout.LMDB_LOG) ? "lmdb" : null;
    }

    private static List<String> identity(Path dataDir) {
        Path file = dataDir.resolve(DataLayout.IDENTITY);
        try {
            return Files.isRegularFile(file)
                    ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                            .lines()
                            .toList()
                    : List.of();
        } catch (IOException e) {
            throw Failures.unwritable(dataDir, "it cannot be read (" + e + ")", e);
        }
    }

    private static List<String> logFiles(Path dataDir) {
        Path log = dataDir.resolve(DataLayout.LOG);
        if (!Files.isDirectory(log)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(log)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        } catch (IOException | UncheckedIOException e) {
            throw Failures.unwritable(dataDir, "it cannot be read (" + e + ")", e);
        }
    }
}
