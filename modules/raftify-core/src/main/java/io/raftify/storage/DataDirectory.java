package io.raftify.storage;

import io.raftify.internal.DataLayout;
import io.raftify.internal.FileSync;
import io.raftify.node.NodeStartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's own directory, held by one process and one member in it. What the log is written with keeps it in {@link #log}.
 *
 * <p>Between processes, the operating system's lock on {@code member.lock} decides, so a file left behind by a process
 * that was killed blocks nobody. Its content only says, for people, who holds it. Within this process the lock of a file
 * does not hold, and closing any other channel on the file would even release it; so a set of the open directories is
 * asked first, and the file is not touched if it is among them.
 */
public final class DataDirectory implements AutoCloseable {

    private static final Logger logger = LoggerFactory.getLogger(DataDirectory.class);

    private static final Map<Path, String> OPEN_HERE = new HashMap<>();

    private final Path path;
    private final Path realPath;
    private final DirectoryLock lock;
    private final @Nullable String type;
    private final String clusterName;
    private final String nodeId;
    private volatile List<OpenFile> openFiles = List.of();

    /** The directories of the open files, as they were when these were looked at last. */
    private volatile Seen seen = new Seen(List.of(), 0, false);

    private DataDirectory(
            Path path, Path realPath, DirectoryLock lock, @Nullable String type, String clusterName, String nodeId) {
        this.path = path;
        this.realPath = realPath;
        this.lock = lock;
        this.type = type;
        this.clusterName = clusterName;
        this.nodeId = nodeId;
    }

    /** Opens what is in {@link #log}. What it throws is said in terms of the directory, with the remedy. */
    public interface Opening<T> {
        T open(DataDirectory directory) throws IOException, DamagedException;
    }

    /**
     * Creates the directory if need be, takes its lock, and opens the log in it; if that fails, nothing is left open.
     *
     * @throws NodeStartException if the directory cannot be written, is in use, belongs to another member, or if what is
     *     in it is damaged or of an unknown format; the message names the directory, what was found and the remedy
     */
    public static <T> T open(Path dataDir, String clusterName, String nodeId, Opening<T> opening) {
        return open(dataDir, null, clusterName, nodeId, opening);
    }

    /**
     * Like {@link #open(Path, String, String, Opening)}, but records the store type in a new directory and rejects the
     * directory of another store.
     *
     * @param type as in {@link MemberStoreProvider#name()}; null to record none
     */
    public static <T> T open(
            Path dataDir, @Nullable String type, String clusterName, String nodeId, Opening<T> opening) {
        Path path = dataDir.toAbsolutePath().normalize(); // so that messages can be acted on
        StoredType.require(path, type);
        DataDirectory directory = lock(path, type, clusterName, nodeId);
        T opened = null;
        try {
            if (!DurableFiles.exists(directory.log())) {
                StoreIdentity.requireNoFile(path.resolve(DataLayout.IDENTITY));
            }
            create(directory.log(), OwnerOnly.directory(path));
            if (OwnerOnly.isOpenToOthers(path)) {
                logger.warn(
                        "Every user of this machine may look into the data directory {}, which holds all that was ever"
                                + " proposed. Close it: chmod o= {}",
                        path,
                        path);
            }
            opened = opening.open(directory);
            return opened;
        } catch (DamagedException e) {
            throw Failures.corrupt(directory.log(), e);
        } catch (AddressSpaceException e) {
            throw Failures.notOpened(directory.log(), e);
        } catch (IOException e) {
            throw Failures.unwritable(path, "it cannot be read and written (" + e + ")", e);
        } catch (NodeStartException e) {
            throw e;
        } catch (RuntimeException e) {
            throw Failures.notOpened(directory.log(), e);
        } finally {
            if (opened == null) {
                directory.close();
            }
        }
    }

    /** Something that reads the directory of a log. */
    public interface Look<T extends @Nullable Object> {
        T into(Path log) throws IOException, DamagedException;
    }

    /** Like {@link #open}, but creates, changes and locks nothing. */
    public static <T extends @Nullable Object> T look(Path dataDir, Look<T> look) throws IOException {
        Path log = dataDir.resolve(DataLayout.LOG);
        try {
            if (!Files.exists(log)) {
                StoreIdentity.requireNoFile(dataDir.resolve(DataLayout.IDENTITY));
            }
            return look.into(log);
        } catch (DamagedException e) {
            throw Failures.corrupt(log, e);
        }
    }

    /**
     * What a log says of its member; see {@link #newIdentity}.
     *
     * @param stored by the log; null if it is empty
     */
    public static String identity(Path dataDir, byte @Nullable [] stored, String field)
            throws IOException, DamagedException {
        Path file = dataDir.resolve(DataLayout.IDENTITY);
        if (stored == null) {
            StoreIdentity.requireNoFile(file);
            throw new NoSuchFileException(file.toString());
        }
        StoreIdentity identity = new StoreIdentity(new String(stored, StandardCharsets.UTF_8));
        // Whosever it is, its format must be a known one.
        identity.requireOf(dataDir, identity.field("cluster"), identity.field("node-id"));
        identity.isIn(file);
        return identity.field(field);
    }

    static DataDirectory lock(Path path, @Nullable String type, String clusterName, String nodeId) {
        requireNoLinks(path);
        Path realPath = createAndResolve(path);
        String owner = "pid " + ProcessHandle.current().pid() + ", member '" + nodeId + "' of cluster '" + clusterName
                + "', since " + Instant.now();
        synchronized (OPEN_HERE) {
            String other = OPEN_HERE.get(realPath);
            if (other != null) {
                throw Failures.inUse(realPath, "this process itself (" + other + ")");
            }
            DataDirectory directory = new DataDirectory(
                    path, realPath, DirectoryLock.acquire(realPath, owner), type, clusterName, nodeId);
            OPEN_HERE.put(realPath, owner);
            return directory;
        }
    }

    private static void requireNoLinks(Path path) {
        try {
            for (Path directory : List.of(
                    path,
                    path.resolve(DataLayout.LOG),
                    path.resolve(DataLayout.SNAPSHOTS),
                    path.resolve(DataLayout.TABLES))) {
                if (Files.isDirectory(directory)) {
                    try (Stream<Path> entries = Files.list(directory)) {
                        entries.filter(Files::isSymbolicLink).findAny().ifPresent(link -> {
                            throw Failures.link(path, link);
                        });
                    }
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw Failures.unwritable(path, "it cannot be read (" + e + ")", e);
        }
    }

    private static Path createAndResolve(Path path) {
        try {
            create(path, OwnerOnly.directory(path));
            return path.toRealPath();
        } catch (IOException e) {
            String why = Files.exists(path) && !Files.isDirectory(path)
                    ? "there is a file of that name"
                    : "it cannot be created (" + e + ")";
            throw Failures.unwritable(path, why, e);
        }
    }

    /** Creates a directory, and its parents; syncs the entry of each that is new, so that a loss of power leaves them. */
    private static void create(Path directory, FileAttribute<?>... attributes) throws IOException {
        Path parent = directory.getParent();
        if (!Files.isDirectory(directory)) {
            if (parent != null) {
                create(parent);
            }
            Files.createDirectories(directory, attributes);
            if (parent != null) {
                sync(parent);
            }
        }
    }

    /** Makes what was created in a directory durable. Windows cannot open directories, and journals them itself. */
    public static void sync(Path directory) throws IOException {
        FileSync.directory(directory);
    }

    DirectoryLock processLock() {
        return lock;
    }

    Path path() {
        return path;
    }

    /** The directory of the log in it; it exists. */
    public Path log() {
        return path.resolve(DataLayout.LOG);
    }

    /**
     * What an empty log must keep, before anything else, to say whose it is.
     *
     * @throws DamagedException if this member had a log here
     */
    public byte[] newIdentity() throws DamagedException {
        StoreIdentity.requireNoFile(path.resolve(DataLayout.IDENTITY));
        lock.accept();
        byte[] identity = StoreIdentity.drawn(clusterName, nodeId).text().getBytes(StandardCharsets.UTF_8);
        return type == null ? identity : StoredType.identityFor(identity, type);
    }

    /**
     * Looks whether a log is that of this member and this directory.
     *
     * @param stored what the log keeps of {@link #newIdentity()}
     * @return its {@link MemberStore#diskId()}
     */
    public String identify(byte[] stored) throws IOException, DamagedException {
        StoreIdentity identity = new StoreIdentity(new String(stored, StandardCharsets.UTF_8));
        identity.requireOf(path, clusterName, nodeId);
        identity.match(path.resolve(DataLayout.IDENTITY));
        return identity.diskId();
    }

    /**
     * To be called when the log is open. Syncs the directories: a new log could be gone after a loss of power, with
     * everything that it acknowledged. Remembers which files are open.
     *
     * @param file in {@link #log}, and there for as long as the log is open
     */
    public void logIsOpen(String file) throws IOException {
        sync(log());
        sync(path);
        openFiles = List.of(OpenFile.of(log().resolve(file)), OpenFile.of(path.resolve(DataLayout.LOCK)));
    }

    /**
     * Looks whether the open files are still those that a restart would find. The operating system lets a process write to
     * a file that was deleted, moved or replaced, and everything succeeds. Any thread.
     *
     * @param always or only if something in their directories may have changed. Linux gives a file whose times were asked for a new one at
     *     the next write, and some file systems write that with each sync, which then takes half as long again
     * @param others looks at the files that come and go
     * @throws IOException if one of them is gone, is another one, or cannot be looked at
     */
    void checkInPlace(boolean always, Check others) throws IOException {
        long began = System.nanoTime();
        List<Stamp> now = List.of(Stamp.of(path), Stamp.of(log()));
        Seen before = seen;
        boolean same = now.equals(before.stamps);
        if (same && before.settled && !always) {
            return;
        }
        for (OpenFile file : openFiles) {
            file.checkInPlace();
        }
        others.run();
        long since = same ? before.since : System.nanoTime();
        seen = new Seen(now, since, now.stream().allMatch(stamp -> began - since > stamp.tickNanos()));
    }

    interface Check {
        void run() throws IOException;
    }

    /** @param settled whether the files were looked at after the tick was over in which another change would have left the same stamps */
    private record Seen(List<Stamp> stamps, long since, boolean settled) {}

    /** Changes when a file in a directory is created, deleted, moved or replaced, or the directory itself. */
    private record Stamp(@Nullable Object key, Instant changed) {

        static Stamp of(Path directory) throws IOException {
            // Tools that restore files set the time of modification back; they cannot do that to ctime.
            boolean unix =
                    directory.getFileSystem().supportedFileAttributeViews().contains("unix");
            Map<String, Object> read =
                    Files.readAttributes(directory, unix ? "unix:fileKey,ctime" : "lastModifiedTime");
            FileTime changed = (FileTime) Objects.requireNonNull(read.get(unix ? "ctime" : "lastModifiedTime"));
            return new Stamp(read.get("fileKey"), changed.toInstant());
        }

        /** File systems count time in seconds, or in ticks of the kernel. */
        long tickNanos() {
            return TimeUnit.MILLISECONDS.toNanos(changed.getNano() == 0 ? 2_000 : 20);
        }
    }

    /**
     * A file as it was when it was opened.
     *
     * @param key device and inode; null on Windows, which keeps open files from being deleted
     */
    public record OpenFile(Path path, @Nullable Object key) {

        public static OpenFile of(Path path) throws IOException {
            return new OpenFile(
                    path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
        }

        /** Throws unless the path still leads to this file. */
        public void checkInPlace() throws IOException {
            if (!equals(of(path))) {
                throw new FileSystemException(path.toString(), null, "it was replaced by another file");
            }
        }
    }

    /** Idempotent. */
    @Override
    public void close() {
        synchronized (OPEN_HERE) {
            if (lock.isOpen()) {
                lock.release();
                OPEN_HERE.remove(realPath);
            }
        }
    }
}
