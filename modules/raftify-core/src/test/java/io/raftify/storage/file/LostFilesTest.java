package io.raftify.storage.file;

import static io.raftify.storage.Entries.entry;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.storage.TermAndVote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store whose files are taken away while they are open: every write to them still succeeds. */
@DisabledOnOs(OS.WINDOWS)
class LostFilesTest {

    private interface Loss {
        void of(Path directory) throws IOException;
    }

    private static final Map<String, Loss> LOSSES = Map.of(
            "directory deleted",
            directory -> FileUtils.deleteDirectory(directory.toFile()),
            "directory moved",
            directory -> Files.move(directory, directory.resolveSibling("elsewhere")),
            "directory replaced by a copy",
            directory -> {
                Path copy = directory.resolveSibling("copy");
                FileUtils.copyDirectory(directory.toFile(), copy.toFile());
                Files.move(directory, directory.resolveSibling("elsewhere"));
                Files.move(copy, directory);
            },
            "files of the log replaced by copies",
            directory -> {
                Path copy = directory.resolveSibling("copy");
                FileUtils.copyDirectory(directory.resolve("log").toFile(), copy.toFile());
                for (Path file : List.of(copy.resolve("0000000000000001.log"), copy.resolve("synced"))) {
                    Files.move(file, directory.resolve("log").resolve(file.getFileName()), REPLACE_EXISTING);
                }
            },
            "one file of the log deleted",
            directory -> Files.delete(directory.resolve("log/0000000000000001.log")),
            "log deleted",
            directory -> FileUtils.deleteDirectory(directory.resolve("log").toFile()),
            "lock deleted",
            directory -> Files.delete(directory.resolve("member.lock")));

    @TempDir
    Path temporary;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "directory deleted",
                "directory moved",
                "directory replaced by a copy",
                "files of the log replaced by copies",
                "one file of the log deleted",
                "log deleted",
                "lock deleted"
            })
    void nothing_is_acknowledged_that_a_restart_would_not_find(String loss) throws Exception {
        Path directory = temporary.resolve("n1");
        try (FileMemberStore store = FileMemberStore.open(directory, "orders", "n1", 0)) {
            assertThat(store.log().appendEntry(entry(1, 1))).isTrue();
            store.checkInPlace();
            assertThat(store.failure()).isNull();

            LOSSES.get(loss).of(directory);

            assertThat(store.log().appendEntry(entry(2, 1))).isFalse();
            assertThat(store.failure()).contains(directory.toString()).contains("deleted, moved or replaced");
            assertThat(new TermAndVote(store).setTerm(2)).isFalse();
        }
    }

    @Test
    void an_older_file_is_missed_if_somebody_deletes_it_but_not_if_the_log_does() throws Exception {
        try (FileMemberStore store = FileMemberStore.open(temporary, "orders", "n1", 1, file -> {})) {
            for (int index = 1; index <= 3; index++) {
                store.log().appendEntry(entry(index, 1));
            }
            assertThat(store.log().truncatePrefix(2)).isTrue();
            assertThat(temporary.resolve("log/0000000000000002.log")).doesNotExist();

            Files.delete(temporary.resolve("log/0000000000000003.log"));

            assertThat(store.log().appendEntry(entry(4, 1))).isFalse();
            assertThat(store.failure()).contains("0000000000000003.log");
        }
    }

    @Test
    void a_loss_is_noticed_after_a_quiet_time_although_the_directorys_time_is_set_back() throws Exception {
        try (FileMemberStore store = FileMemberStore.open(temporary, "orders", "n1", 0)) {
            await().during(Duration.ofMillis(200))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> store.keep("vote", new byte[1]));
            Path log = temporary.resolve("log");
            FileTime before = Files.getLastModifiedTime(log);

            LOSSES.get("one file of the log deleted").of(temporary);
            Files.setLastModifiedTime(log, before);

            assertThat(store.keep("vote", new byte[1])).isFalse();
        }
    }

    @Test
    void a_store_that_writes_nothing_notices_it_when_it_looks() throws Exception {
        Path directory = temporary.resolve("n1");
        try (FileMemberStore store = FileMemberStore.open(directory, "orders", "n1", 0)) {
            FileUtils.deleteDirectory(directory.toFile());
            store.checkInPlace();
            assertThat(store.failure()).isNotNull();
        }
    }
}
