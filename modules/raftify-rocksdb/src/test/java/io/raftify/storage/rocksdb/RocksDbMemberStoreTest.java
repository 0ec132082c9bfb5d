package io.raftify.storage.rocksdb;

import static io.raftify.storage.Entries.entries;
import static io.raftify.storage.Entries.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.node.NodeStartException;
import io.raftify.storage.DurableStoreContract;
import io.raftify.storage.MemberStore;
import io.raftify.storage.SmallDisk;
import io.raftify.storage.TermAndVote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class RocksDbMemberStoreTest extends DurableStoreContract {

    @TempDir
    Path temporary;

    @Override
    protected MemberStore create() {
        return open(temporary.resolve("data"));
    }

    private static MemberStore open(Path directory) {
        return RocksDbMemberStore.open(directory, "orders", "n1");
    }

    @Test
    void it_says_where_and_how_durably_it_keeps_the_log() {
        assertThat(store.status().type()).isEqualTo("rocksdb");
        assertThat(store.status().durability()).isEqualTo("synced");
        assertThat(store.status().directory())
                .isEqualTo(temporary.resolve("data").toString());
    }

    @Test
    void every_write_is_synced() throws Exception {
        try (Database database = new Database(temporary.resolve("other"))) {
            assertThat(database.synced.sync()).isTrue();
            assertThat(database.synced.disableWAL()).isFalse();
        }
    }

    @Test
    void what_is_truncated_frees_its_space_though_nothing_more_is_written() {
        byte[] data = new byte[100_000];
        new Random(1).nextBytes(data); // which cannot be compressed
        for (int index = 1; index <= 200; index++) {
            log.appendEntry(entry(index, 1, data));
        }
        assertThat(store.status().sizeBytes()).isGreaterThan(10 << 20);

        log.truncatePrefix(200);

        await().atMost(Duration.ofSeconds(30)).until(() -> store.status().sizeBytes() < 1 << 20);
    }

    @Test
    void a_log_with_one_bit_changed_is_refused_and_not_cut_off_there() throws IOException {
        log.appendEntries(entries(1, 100));
        store.close();
        Path newest = logFiles().get(0);
        byte[] bytes = Files.readAllBytes(newest);
        bytes[bytes.length / 2] ^= 1;
        Files.write(newest, bytes);

        assertThatThrownBy(this::create)
                .isInstanceOfSatisfying(
                        NodeStartException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(NodeStartException.Reason.CORRUPT));
    }

    /** RocksDB gives them a name by which some clean up. */
    @Test
    void a_log_whose_newest_entries_were_deleted_is_refused() throws IOException {
        log.appendEntries(entries(1, 100));
        store.close();
        for (Path file : logFiles()) {
            Files.delete(file);
        }

        assertThatThrownBy(this::create).isInstanceOf(NodeStartException.class).hasMessageContaining("damaged");
    }

    private List<Path> logFiles() throws IOException {
        try (Stream<Path> files = Files.list(temporary.resolve("data").resolve("log"))) {
            return files.filter(file -> file.toString().endsWith(".log")).toList();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void nothing_is_acknowledged_once_the_directory_is_gone() throws IOException {
        assertThat(log.appendEntry(entry(1, 1))).isTrue();

        FileUtils.deleteDirectory(temporary.resolve("data").toFile());

        assertThat(log.appendEntry(entry(2, 1))).isFalse();
        assertThat(store.failure()).contains("deleted, moved or replaced");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_full_disk_stops_the_store_with_a_message_and_loses_nothing_acknowledged() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(temporary.resolve("small"), 32)) {
            Path directory = disk.directory().resolve("data");
            long acknowledged = 0;
            try (MemberStore small = open(directory)) {
                disk.leave(1 << 20);
                while (small.log().appendEntry(entry(acknowledged + 1, 1, incompressible(acknowledged)))) {
                    acknowledged++;
                    assertThat(acknowledged).isLessThan(3_000);
                }
                assertThat(small.failure()).contains("the disk is full").contains(directory.toString());
                disk.makeRoom();
                assertThat(new TermAndVote(small).setTerm(2)).isFalse();
            }
            assertThat(acknowledged).isGreaterThan(10);
            try (MemberStore again = open(directory)) {
                assertThat(again.log().getLastLogIndex()).isGreaterThanOrEqualTo(acknowledged);
            }
        }
    }

    /** A flush would compress zeros and free their write-ahead log, so the disk might never fill. */
    private static byte[] incompressible(long seed) {
        byte[] bytes = new byte[10_000];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }
}
