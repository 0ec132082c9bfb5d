package io.raftify.cli.migration;

import io.raftify.internal.DataLayout;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.OwnerOnly;
import io.raftify.storage.StoredType;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The new data directory. It may be a mount point, so it cannot be renamed into place. Files are written to a staging directory
 * inside it and then moved up. Members reject it while the staging directory exists, and a repeated run starts over.
 */
final class Destination implements Closeable {

    /** Belong to the directory, not to its data: ignored in the destination and not copied from the source. */
    static final Set<String> IGNORED = Set.of(DataLayout.LOCK, DataLayout.LOST_AND_FOUND);

    /** Written by the store. */
    static final Set<String> STORE_FILES =
            Set.of(DataLayout.LOG, DataLayout.IDENTITY, DataLayout.IDENTITY + DataLayout.NEW_SUFFIX);

    private final Path path;
    private final Closeable lock;

    private Destination(Path path, Closeable lock) {
        this.path = path;
        this.lock = lock;
    }

    /** Rejects an unusable destination without creating it. Returns its real path. */
    static Path check(Path given, Path source) throws IOException {
        Path path = real(given.toAbsolutePath());
        if (path.startsWith(source) || source.startsWith(path)) {
            throw new MigrationException(
                    path + " and " + source + " are the same directory, or one is inside the other."
                            + " Choose a new directory beside the source, which is never modified.");
        }
        if (!Files.exists(path)) {
            return path;
        }
        if (!Files.isDirectory(path)) {
            throw new MigrationException(path + " is not a directory. Choose a new or empty directory.");
        }
        Set<String> found = names(path);
        if (found.remove(StoredType.INCOMPLETE_MIGRATION)) {
            found.removeAll(STORE_FILES);
            found.removeAll(names(source));
        }
        if (!found.isEmpty()) {
            throw new MigrationException(path + " is not empty: it contains "
                    + found.stream().limit(5).toList()
                    + ". Choose a new or empty directory. A completed migration is never overwritten.");
        }
        return path;
    }

    private static Path real(Path path) throws IOException {
        Path parent = path.getParent();
        Path resolved =
                parent == null ? path : real(parent).resolve(path.getFileName()).normalize();
        return Files.exists(resolved) ? resolved.toRealPath() : resolved;
    }

    /** Locks the directory and removes the output of an interrupted run. */
    static Destination open(Path path, Path source) throws IOException {
        create(path);
        Destination destination = new Destination(path, MemberLock.forWriting(path));
        try {
            check(path, source);
            create(destination.staging());
            for (String name : names(path)) {
                destination.delete(path.resolve(name));
            }
            return destination;
        } catch (IOException | RuntimeException e) {
            destination.close();
            throw e;
        }
    }

    /** Creates a directory and its parents durably. */
    static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            create(parent);
            Files.createDirectory(directory, OwnerOnly.directory(directory));
            DataDirectory.sync(parent);
        }
    }

    private void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(staging())) {
                    Files.delete(file);
                }
            }
        }
    }

    /** The entries of a directory, except the {@link #IGNORED} ones. */
    static Set<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !IGNORED.contains(name))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    Path staging() {
        return path.resolve(StoredType.INCOMPLETE_MIGRATION);
    }

    /** Makes the staged files, which must be synced, the content of the directory. */
    void commit() throws IOException {
        for (String name : names(staging())) {
            Files.move(staging().resolve(name), path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        DataDirectory.sync(path);
        delete(staging());
        Files.delete(staging());
        DataDirectory.sync(path);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
