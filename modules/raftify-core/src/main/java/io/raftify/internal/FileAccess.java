package io.raftify.internal;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a file that cannot be opened from a damaged one. Native libraries and {@link Files#exists} hide a missing permission behind other
 * errors, so this class asks the file system itself. It opens no file, because closing the lock file would release the lock.
 */
public final class FileAccess {

    private static final int MAX_DEPTH = 3;

    /** A member never changes the files at or below these names, so they may be read-only. */
    private static final Set<String> READ_ONLY =
            Set.of(DataLayout.SNAPSHOTS, DataLayout.IDENTITY, DataLayout.RESTORED_NOTE, DataLayout.REHEARSAL_NOTE);

    private static final List<String> OF_MEMBER = Stream.concat(
                    DataLayout.MEMBER_DATA.stream(),
                    Stream.of(
                            DataLayout.LOCK,
                            DataLayout.RESTORED_NOTE,
                            DataLayout.REHEARSAL_NOTE,
                            DataLayout.PENDING_RESTORE))
            .toList();

    private FileAccess() {}

    /** Rethrows a failure that says nothing about a file's content, such as a missing permission, too many open files or an interrupt. */
    public static void rethrowUnlessDamage(IOException failure) throws IOException {
        if ((failure instanceof FileSystemException && !(failure instanceof NoSuchFileException))
                || failure instanceof FileNotFoundException
                || failure instanceof ClosedChannelException) {
            throw failure;
        }
    }

    /** Names a file of a data directory that a member cannot read or write, its owner and the remedy; null if there is none. */
    public static @Nullable String deniedToMember(Path dataDir) {
        Path denied = find(dataDir, true);
        return denied == null
                ? null
                : describe(denied) + " Keep the files. Run " + remedy(dataDir, user())
                        + " as root, and start the member again.";
    }

    /** Names a file of a data directory, or a backup, that cannot be read, its owner and the remedy; null if there is none. */
    public static @Nullable String deniedToReader(Path source) {
        Path denied = find(source, false);
        return denied == null
                ? null
                : describe(denied) + " Use the account that runs the member. If that account has no access either, run "
                        + remedy(source, "ACCOUNT") + " as root.";
    }

    /** Returns what {@link #deniedToReader} finds, or else the given description of a failure. */
    public static String explain(Path source, String otherwise) {
        return Objects.requireNonNullElse(deniedToReader(source), otherwise);
    }

    private static @Nullable Path find(Path root, boolean writes) {
        if (isDenied(root, writes)) {
            return root;
        }
        return OF_MEMBER.stream()
                .map(name -> findBelow(root.resolve(name), writes, writes && !READ_ONLY.contains(name), MAX_DEPTH))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Path findBelow(Path path, boolean writesDirectories, boolean writesFiles, int depth) {
        boolean directory = Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
        if (isDenied(path, directory ? writesDirectories : writesFiles)) {
            return path;
        }
        if (!directory || depth == 0) {
            return null;
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(entry -> !entry.endsWith(DataLayout.LOST_AND_FOUND))
                    .map(entry -> findBelow(entry, writesDirectories, writesFiles, depth - 1))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        } catch (IOException | UncheckedIOException notAboutPermissions) {
            return null;
        }
    }

    private static boolean isDenied(Path path, boolean writes) {
        Set<AccessMode> modes = EnumSet.of(AccessMode.READ);
        if (writes) {
            modes.add(AccessMode.WRITE);
        }
        if (Files.isDirectory(path)) {
            modes.add(AccessMode.EXECUTE);
        }
        try {
            path.getFileSystem().provider().checkAccess(path, modes.toArray(AccessMode[]::new));
            return false;
        } catch (IOException failed) {
            // A path behind a closed parent does not seem to exist, and a change of its owner would not help.
            return failed instanceof AccessDeniedException && Files.exists(path);
        }
    }

    private static String describe(Path denied) {
        String owner;
        try {
            owner = Files.getOwner(denied).getName();
        } catch (IOException | UnsupportedOperationException unknown) {
            owner = "an unknown user";
        }
        return denied + " cannot be opened, because the user " + user() + " lacks the permission. It belongs to "
                + owner + ".";
    }

    private static String remedy(Path root, String user) {
        // With the slash, the commands also work if the directory is a symbolic link.
        String quoted = "\"" + root.toAbsolutePath().normalize() + (Files.isDirectory(root) ? "/" : "") + "\"";
        return "'chown -R " + user + " " + quoted + " && chmod -R u+rwX " + quoted + "'";
    }

    /** In a container, the user often has only a number, which the JDK reports as a question mark. */
    private static String user() {
        String name = System.getProperty("user.name", "?");
        try {
            return name.equals("?") ? Files.getOwner(Path.of("/proc/self")).getName() : name;
        } catch (IOException notLinux) {
            return name;
        }
    }
}
