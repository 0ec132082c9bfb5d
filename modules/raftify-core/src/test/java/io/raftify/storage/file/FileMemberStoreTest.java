package io.raftify.storage.file;

import static io.raftify.storage.Entries.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.node.FormatVersion;
import io.raftify.storage.DurableStoreContract;
import io.raftify.storage.MemberStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileMemberStoreTest extends DurableStoreContract {

    @TempDir
    Path directory;

    @Override
    protected MemberStore create() {
        return FileMemberStore.open(directory.resolve("data"), "orders", "n1", 0);
    }

    @Test
    void it_says_where_and_how_durably_it_keeps_the_log() {
        assertThat(store.status().type()).isEqualTo("file");
        assertThat(store.status().durability()).isEqualTo("synced");
        assertThat(store.status().directory())
                .isEqualTo(directory.resolve("data").toString());
        assertThat(store.status().formatVersion()).isEqualTo(FormatVersion.WRITTEN);
        assertThat(store.status().sizeBytes()).isPositive();
    }

    /** Keys and values share the memory through which they are written; some are larger than that. */
    @Test
    void entries_of_all_sizes_written_together_are_read_as_they_were() {
        List<LogEntry> written = new ArrayList<>();
        for (int size = 0; size <= 80_000; size = size * 5 / 4 + 1) {
            byte[] data = new byte[size];
            Arrays.fill(data, (byte) written.size());
            written.add(entry(written.size() + 1, 1, data));
        }
        assertThat(log.appendEntries(written)).isEqualTo(written.size());

        reopen();

        for (LogEntry entry : written) {
            assertThat(log.getEntry(entry.getId().getIndex())).isEqualTo(entry);
        }
    }

    @Test
    void a_truncated_log_gives_its_room_back() {
        for (int index = 1; index <= 40; index++) {
            log.appendEntry(entry(index, 1, new byte[1 << 20]));
        }
        assertThat(store.status().sizeBytes()).isGreaterThan(40 << 20);

        log.truncatePrefix(40);

        assertThat(FileUtils.sizeOfDirectory(directory.toFile())).isLessThan(10 << 20);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(openFiles()).noneMatch(file -> file.endsWith("(deleted)")));
        assertThat(log.getEntry(40).getData().remaining()).isEqualTo(1 << 20);
        reopen();
        assertThat(log.getFirstLogIndex()).isEqualTo(40);
    }

    /** Those in the directory, as Linux lists them; none on other systems. A deleted file keeps its room while it is open. */
    private List<String> openFiles() {
        List<String> open = new ArrayList<>();
        for (File handle : Objects.requireNonNullElse(new File("/proc/self/fd").listFiles(), new File[0])) {
            try {
                open.add(Files.readSymbolicLink(handle.toPath()).toString());
            } catch (IOException closedMeanwhile) {
                // Then it is not open.
            }
        }
        open.removeIf(file -> !file.startsWith(directory.toString()));
        return open;
    }

    @Test
    void a_thread_that_is_interrupted_reads_and_writes_like_any_other() {
        Thread.currentThread().interrupt();
        assertThat(log.appendEntry(entry(1, 1))).isTrue();
        assertThat(log.getEntry(1)).isEqualTo(entry(1, 1));
        assertThat(Thread.interrupted()).isTrue();

        assertThat(log.appendEntry(entry(2, 1))).isTrue();
        assertThat(store.failure()).isNull();
    }

    /** Every few writes begin a new file. */
    @Nested
    class WithSmallFiles extends DurableStoreContract {

        @Override
        protected MemberStore create() {
            return FileMemberStore.open(directory.resolve("small"), "orders", "n1", 2_000, file -> file.force(false));
        }
    }
}
