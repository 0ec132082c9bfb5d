package io.raftify.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;

class DirectoryBackupStoreTests extends BackupStoreContract {

    @TempDir
    Path directory;

    @Override
    BackupStore store() {
        return new DirectoryBackupStore(directory.resolve("new"));
    }

    @Override
    long incomplete() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".upload")).count();
        }
    }

    @Override
    int bufferBytes() {
        return 64 << 10;
    }
}
