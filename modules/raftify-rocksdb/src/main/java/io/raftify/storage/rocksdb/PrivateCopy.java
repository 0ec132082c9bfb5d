package io.raftify.storage.rocksdb;

import io.raftify.internal.DataLayout;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * A temporary copy of a database's files. Even a read-only RocksDB deletes files that it does not know when it closes, including
 * those that a running member has just written, so it must never see the member's directory.
 */
record PrivateCopy(Path path) implements AutoCloseable {

    static PrivateCopy of(Set<Path> files) throws IOException {
        PrivateCopy copy = new PrivateCopy(Files.createTempDirectory("raftify-read-"));
        try {
            for (Path file : files) {
                copy.add(file);
            }
            return copy;
        } catch (IOException | RuntimeException e) {
            copy.close();
            throw e;
        }
    }

    private void add(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        // Tables are large and immutable.
        boolean linked = name.endsWith(".sst") && link(path.resolve(name), file);
        // Reading the lock file would release the lock of a member in this process.
        if (!linked && !name.equals(DataLayout.ROCKSDB_LOCK)) {
            Files.copy(file, path.resolve(name));
        }
    }

    private static boolean link(Path link, Path file) {
        try {
            Files.createSymbolicLink(link, file.toAbsolutePath());
            return true;
        } catch (IOException | UnsupportedOperationException unsupported) {
            return false;
        }
    }

    @Override
    public void close() {
        File[] files = path.toFile().listFiles();
        for (File file : files == null ? new File[0] : files) {
            delete(file);
        }
        delete(path.toFile());
    }

    private static void delete(File file) {
        if (!file.delete()) {
            file.deleteOnExit();
        }
    }
}
