package io.raftify.storage;

import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStartException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The files that repairs moved aside, in numbered directories under {@code repair/}. They stay inside the data directory,
 * which may be a mount point, and are never deleted. Internal to raftify.
 *
 * <p>The log is moved first and {@code member.id} last. Every release rejects a directory that has {@code member.id} but no
 * log, so after a crash a member starts with all of its old data or with none.
 */
public final class RepairEvidence {

    private final Path dataDir;
    private final String clusterName;
    private final String nodeId;

    public RepairEvidence(Path dataDir, String clusterName, String nodeId) {
        this.dataDir = dataDir.toAbsolutePath().normalize();
        this.clusterName = clusterName;
        this.nodeId = nodeId;
    }

    public Path root() {
        return dataDir.resolve(DataLayout.REPAIR);
    }

    /** The disk ID in {@code member.id}; null unless that file names this member, this cluster and a known format. */
    public @Nullable String diskId() throws IOException {
        try {
            StoreIdentity identity = new StoreIdentity(
                    new String(Files.readAllBytes(dataDir.resolve(DataLayout.IDENTITY)), StandardCharsets.UTF_8));
            identity.requireOf(dataDir, clusterName, nodeId);
            return identity.diskId();
        } catch (NoSuchFileException | DamagedException | NodeStartException | NumberFormatException notOurs) {
            return null;
        }
    }

    /** The number of repairs whose evidence is kept. */
    public int attempts() throws IOException {
        return directories().size();
    }

    /** Whether a repair has moved the log, but not yet everything else. */
    public boolean isInterrupted() throws IOException {
        Path unfinished = unfinished();
        return unfinished != null && DurableFiles.exists(unfinished.resolve(DataLayout.LOG));
    }

    public long freeBytes() throws IOException {
        return Files.getFileStore(dataDir).getUsableSpace();
    }

    /** Throws if {@link #moveAside} is bound to fail, so that the member need not stop for it. */
    public void checkMovable() throws IOException {
        Files.createDirectories(root(), OwnerOnly.directory(dataDir));
        for (String name : DataLayout.MEMBER_DATA) {
            Path source = dataDir.resolve(name);
            if (DurableFiles.exists(source) && !Files.getFileStore(source).equals(Files.getFileStore(root()))) {
                throw new IOException(source + " and " + root() + " are on different file systems");
            }
        }
    }

    /**
     * Moves the files of a stopped member aside, or continues an interrupted move.
     *
     * @param diskId the disk that the other members agreed to replace
     * @return the directory that now holds the files
     */
    public Path moveAside(String diskId, String cause) throws IOException {
        try (DataDirectory locked = DataDirectory.lock(dataDir, null, clusterName, nodeId)) {
            if (!diskId.equals(diskId())) {
                throw new IOException(locked.path() + " was replaced after the repair had begun");
            }
            Path target = Objects.requireNonNullElse(unfinished(), next());
            Files.createDirectories(target, OwnerOnly.directory(dataDir));
            writeCause(target, cause);
            DataDirectory.sync(root());
            DataDirectory.sync(dataDir);
            for (String name : DataLayout.MEMBER_DATA) {
                if (DurableFiles.exists(dataDir.resolve(name))) {
                    Files.move(dataDir.resolve(name), target.resolve(name), StandardCopyOption.ATOMIC_MOVE);
                    DataDirectory.sync(target);
                    DataDirectory.sync(dataDir);
                }
            }
            return target;
        }
    }

    private static void writeCause(Path target, String cause) throws IOException {
        Files.writeString(
                target.resolve(DataLayout.REPAIR_CAUSE),
                Instant.now() + " " + cause + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND,
                StandardOpenOption.SYNC);
    }

    /** Where the snapshot of another member is stored until it replaces this member's. */
    public Path incoming() {
        return root().resolve(DataLayout.REPAIR_INCOMING);
    }

    public void clearIncoming() throws IOException {
        DurableFiles.deleteTree(incoming());
    }

    /**
     * Copies the files of a stopped member aside, then makes a received snapshot its newest. The log stays in place. One rename
     * changes the member's data, so after a crash it starts with the old state or with the new one.
     *
     * @param name of the snapshot's directory in {@link #incoming()}
     * @return the directory that holds the copy
     */
    public Path replaceSnapshot(String name, String cause) throws IOException {
        try (DataDirectory locked = DataDirectory.lock(dataDir, null, clusterName, nodeId)) {
            Path snapshot = incoming().resolve(name);
            OwnerOnly.restrict(snapshot);
            for (Path file : DurableFiles.list(snapshot)) {
                DurableFiles.sync(file);
            }
            DataDirectory.sync(snapshot);
            Path copy = incoming().resolve(DataLayout.REPAIR_FORMER);
            DurableFiles.deleteTree(copy);
            Files.createDirectory(copy, OwnerOnly.directory(dataDir));
            writeCause(copy, cause);
            for (String each : DataLayout.MEMBER_DATA) {
                // The member deletes old snapshots and tables without changing them.
                copyTree(
                        dataDir.resolve(each),
                        copy.resolve(each),
                        each.equals(DataLayout.SNAPSHOTS) || each.equals(DataLayout.TABLES));
            }
            DataDirectory.sync(copy);
            Path target = Files.move(copy, next(), StandardCopyOption.ATOMIC_MOVE);
            DataDirectory.sync(root());
            DataDirectory.sync(dataDir);
            Path snapshots = locked.path().resolve(DataLayout.SNAPSHOTS);
            Files.move(snapshot, snapshots.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            DataDirectory.sync(snapshots);
            clearIncoming();
            return target;
        }
    }

    private void copyTree(Path source, Path target, boolean link) throws IOException {
        if (Files.isDirectory(source)) {
            Files.createDirectory(target, OwnerOnly.directory(dataDir));
            for (Path entry : DurableFiles.list(source)) {
                copyTree(entry, target.resolve(String.valueOf(entry.getFileName())), link);
            }
            DataDirectory.sync(target);
        } else if (DurableFiles.exists(source) && !(link && tryToLink(source, target))) {
            DurableFiles.sync(Files.copy(source, target));
        }
    }

    private static boolean tryToLink(Path source, Path target) {
        try {
            Files.createLink(target, source);
            return true;
        } catch (IOException | UnsupportedOperationException noHardLinks) {
            return false;
        }
    }

    /** The newest directory, if the remaining files fit into it without replacing any. */
    private @Nullable Path unfinished() throws IOException {
        NavigableMap<Integer, Path> all = directories();
        if (all.isEmpty()) {
            return null;
        }
        Path newest = all.lastEntry().getValue();
        for (String name : DataLayout.MEMBER_DATA) {
            if (DurableFiles.exists(newest.resolve(name)) && DurableFiles.exists(dataDir.resolve(name))) {
                return null;
            }
        }
        return newest;
    }

    private Path next() throws IOException {
        NavigableMap<Integer, Path> all = directories();
        return root().resolve(Integer.toString(all.isEmpty() ? 1 : all.lastKey() + 1));
    }

    private NavigableMap<Integer, Path> directories() throws IOException {
        NavigableMap<Integer, Path> all = new TreeMap<>();
        if (DurableFiles.exists(root())) {
            for (Path entry : DurableFiles.list(root())) {
                String name = String.valueOf(entry.getFileName());
                if (DataLayout.REPAIR_NUMBER.matcher(name).matches()) {
                    all.put(Integer.valueOf(name), entry);
                }
            }
        }
        return all;
    }
}
