package io.raftify.storage.file;

import static io.raftify.storage.Entries.entries;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that is read while it is written. */
class LogOnDiskTest {

    private static final int LOOKS = 300;

    @TempDir
    Path directory;

    @Tag("extended")
    @Test
    void what_a_member_writes_and_deletes_meanwhile_is_no_damage() throws Exception {
        AtomicBoolean over = new AtomicBoolean();
        try (FileMemberStore store = FileMemberStore.open(directory, "orders", "n1", 20_000, file -> {})) {
            store.log().appendEntries(entries(1, 1_000));
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                for (long next = 1_001; !over.get(); next += 10) {
                    store.log().appendEntries(entries(next, next + 9));
                    store.log().truncatePrefix(next - 900);
                }
            });
            try {
                for (int i = 0; i < LOOKS; i++) {
                    long written = store.log().getLastLogIndex();
                    try (LogOnDisk log = new LogOnDisk(directory)) {
                        assertThat(log.bounds().last()).isGreaterThanOrEqualTo(written);
                    }
                }
            } finally {
                over.set(true);
                writing.get();
            }
            assertThat(store.failure()).isNull();
        }
    }
}
