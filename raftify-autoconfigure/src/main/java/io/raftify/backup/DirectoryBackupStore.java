package io.raftify.backup;

import io.raftify.internal.BackupDirectories;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Backups in a directory. A file is written under a temporary name, synced and renamed, and is readable only by its owner. */
final class DirectoryBackupStore implements BackupStore {

    private static final String INCOMPLETE_PREFIX = ".raftify-";
    private static final String INCOMPLETE_SUFFIX = ".upload";
    private static final int MAX_DEPTH = 3;

    private final Path root;

    DirectoryBackupStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public void write(String name, Content content) throws IOException {
        Path file = root.resolve(name);
        Path directory = file.resolveSibling(".").normalize();
        create(directory);
        Path incomplete = Files.createTempFile(directory, INCOMPLETE_PREFIX, INCOMPLETE_SUFFIX);
        try {
            try (FileChannel channel = FileChannel.open(incomplete, StandardOpenOption.WRITE)) {
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), 64 << 10);
                content.writeTo(out);
                out.flush();
                channel.force(true);
            }
            Files.move(incomplete, file, StandardCopyOption.ATOMIC_MOVE);
            BackupDirectories.sync(directory);
        } finally {
            Files.deleteIfExists(incomplete);
        }
    }

    private static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            create(parent);
            Files.createDirectories(directory);
            BackupDirectories.sync(parent);
        }
    }

    @Override
    public void read(String name, OutputStream out) throws IOException {
        Files.copy(root.resolve(name), out);
    }

    @Override
    public SortedMap<String, Long> list(String directory) throws IOException {
        SortedMap<String, Long> files = new TreeMap<>();
        collect(directory, MAX_DEPTH, files);
        return files;
    }

    private void collect(String directory, int depth, SortedMap<String, Long> files) throws IOException {
        for (Path entry : entries(directory)) {
            String name = directory + "/" + entry.getFileName();
            BasicFileAttributes attributes;
            try {
                attributes = Files.readAttributes(entry, BasicFileAttributes.class);
            } catch (NoSuchFileException deletedMeanwhile) {
                continue;
            }
            if (attributes.isDirectory() && depth > 1) {
                collect(name, depth - 1, files);
            } else if (attributes.isRegularFile() && !isIncomplete(entry)) {
                files.put(name, attributes.size());
                BackupStore.requireListable(files.size(), directory);
            }
        }
    }

    private List<Path> entries(String directory) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(root.resolve(directory))) {
            for (Path entry : stream) {
                entries.add(entry);
                BackupStore.requireListable(entries.size(), directory);
            }
            return List.copyOf(entries);
        } catch (NoSuchFileException notCreatedYet) {
            return List.of();
        } catch (DirectoryIteratorException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    private static boolean isIncomplete(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.startsWith(INCOMPLETE_PREFIX) && name.endsWith(INCOMPLETE_SUFFIX);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public void discardIncomplete(String directory) throws IOException {
        for (Path entry : entries(directory)) {
            if (isIncomplete(entry)) {
                Files.deleteIfExists(entry);
            }
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
