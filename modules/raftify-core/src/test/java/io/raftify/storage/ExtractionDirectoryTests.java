package io.raftify.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class ExtractionDirectoryTests {

    @TempDir
    Path parent;

    @Test
    void deletesItselfAndAbandonedDirectoriesButNoOthers() throws IOException {
        directory("raftify-native-1", Duration.ofHours(1));
        Path loading = directory("raftify-native-2", Duration.ofMinutes(1));
        Path unrelated = directory("other", Duration.ofHours(1));

        try (ExtractionDirectory directory = ExtractionDirectory.createIn(parent)) {
            Files.createFile(directory.path().resolve("library.so"));
        }

        assertThat(DurableFiles.list(parent)).containsExactlyInAnyOrder(loading, unrelated);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Links need privileges")
    void leavesLinksAlone() throws IOException {
        Path link =
                Files.createSymbolicLink(parent.resolve("raftify-native-1"), directory("other", Duration.ofHours(1)));

        ExtractionDirectory.createIn(parent).close();

        assertThat(link.resolve("library.so")).exists();
    }

    private Path directory(String name, Duration age) throws IOException {
        Path directory = Files.createDirectory(parent.resolve(name));
        Files.createFile(directory.resolve("library.so"));
        return Files.setLastModifiedTime(directory, FileTime.from(Instant.now().minus(age)));
    }
}
