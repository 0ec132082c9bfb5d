package io.raftify.cli;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** Records what is created in the subdirectories of a root, including most files that exist only for a moment. */
@NullMarked
final class CreatedFiles implements AutoCloseable {

    private final Path root;
    private final WatchService watcher;
    private final Set<Path> seen = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> watching;

    CreatedFiles(Path root) throws IOException {
        this.root = root;
        this.watcher = root.getFileSystem().newWatchService();
        add(root);
        this.watching = CompletableFuture.runAsync(this::watch, task -> new Thread(task).start());
    }

    /** All paths so far, each relative to its subdirectory of the root. */
    Set<String> paths() {
        add(root);
        Set<String> paths = new TreeSet<>();
        for (Path path : seen) {
            Path relative = root.relativize(path);
            if (relative.getNameCount() > 1) {
                paths.add(
                        relative.subpath(1, relative.getNameCount()).toString().replace(File.separatorChar, '/'));
            }
        }
        return paths;
    }

    private void watch() {
        try {
            while (true) {
                WatchKey key = watcher.take();
                for (WatchEvent<?> event : key.pollEvents()) {
                    if (event.context() instanceof Path name) {
                        add(((Path) key.watchable()).resolve(name));
                    }
                }
                key.reset();
            }
        } catch (ClosedWatchServiceException closed) {
            // The test has ended.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void add(Path path) {
        seen.add(path);
        if (!path.toFile().isDirectory()) {
            return;
        }
        try {
            path.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
        } catch (NoSuchFileException deleted) {
            return;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        File[] entries = path.toFile().listFiles();
        for (File entry : entries == null ? new File[0] : entries) {
            add(entry.toPath());
        }
    }

    @Override
    public void close() throws IOException {
        watcher.close();
        watching.join();
    }
}
