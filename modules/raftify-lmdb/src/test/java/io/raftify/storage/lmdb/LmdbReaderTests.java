package io.raftify.storage.lmdb;

import static io.raftify.storage.Entries.entries;
import static io.raftify.storage.Entries.entry;
import static io.raftify.storage.lmdb.LmdbMemberStoreTests.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.fuzz.Fuzz;
import io.raftify.internal.DataLayout;
import io.raftify.storage.LogBounds;
import io.raftify.storage.MemberStore;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LmdbReaderTests {

    @TempDir
    Path directory;

    @Test
    void readsAStoppedStoreWithoutChangingIt() throws IOException {
        try (MemberStore store = open(directory)) {
            store.log().appendEntries(entries(1, 500));
            store.log().truncatePrefix(10);
            store.keep("vote", new byte[] {7});
        }
        Path file = directory.resolve("log").resolve(DataLayout.LMDB_LOG);
        Files.delete(Environment.lockFile(file));
        byte[] before = Files.readAllBytes(file);

        try (StoreReader reader = LmdbReader.open(directory)) {
            assertThat(reader.bounds()).isEqualTo(new LogBounds(10, 500));
            assertThat(reader.records()).containsOnlyKeys("identity", "vote");
            for (long index = 10; index <= 500; index++) {
                assertThat(reader.entry(index)).isEqualTo(entry(index, 1));
            }
        }
        assertThat(file).hasBinaryContent(before);
        assertThat(Environment.lockFile(file)).doesNotExist();
    }

    @Test
    void readsWhileTheMemberWrites() throws Exception {
        try (MemberStore store = open(directory)) {
            store.log().appendEntries(entries(1, 2_000));
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                for (long index = 2_001; index <= 2_500; index++) {
                    assertThat(store.log().appendEntry(entry(index, 1))).isTrue();
                }
            });
            do {
                long acknowledged = store.log().getLastLogIndex();
                try (StoreReader reader = LmdbReader.open(directory)) {
                    assertThat(reader.bounds().last()).isGreaterThanOrEqualTo(acknowledged);
                    for (long index = 1_950; index <= reader.bounds().last(); index++) {
                        assertThat(reader.entry(index)).isEqualTo(entry(index, 1));
                    }
                }
            } while (!writer.isDone());
            writer.get();
        }
    }

    @Test
    void entryTruncatedMeanwhileIsNotReportedAsDamage() throws IOException {
        try (MemberStore store = open(directory)) {
            store.log().appendEntries(entries(1, 10));
            try (StoreReader reader = LmdbReader.open(directory)) {
                store.log().truncatePrefix(5);

                assertThatThrownBy(() -> reader.entry(1))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("the running member truncated it");
            }
        }
    }

    /** The structure check must accept every file that LMDB writes, including deep trees and long free lists. */
    @Test
    @Tag("slow")
    void acceptsTheFileAfterEveryOperation() throws IOException {
        System.out.println("healthy LMDB files: seed " + Fuzz.seed());
        Random random = new Random(Fuzz.seed());
        try (MemberStore store = open(directory)) {
            LogStorage log = store.log();
            for (int step = 0; step < Fuzz.inputs(8_000) / 20; step++) {
                long first = log.getFirstLogIndex();
                long last = log.getLastLogIndex();
                switch (random.nextInt(12)) {
                    case 0, 1 -> log.truncatePrefix(random.nextLong(first, last + 2));
                    case 2 -> log.truncateSuffix(random.nextLong(first - 1, last + 1));
                    case 3 -> log.truncatePrefix(random.nextInt(4) == 0 ? last + 1 : first);
                    case 4 -> store.keep("record", new byte[random.nextInt(6_000)]);
                    case 5, 6 -> log.appendEntry(entry(last + 1, 1, new byte[random.nextInt(1 << 20)]));
                    case 7 -> log.appendEntries(entries(last + 1, last + random.nextInt(30_000)));
                    default -> log.appendEntry(entry(last + 1, 1, new byte[random.nextInt(3_000)]));
                }
                assertThat(store.failure()).isNull();
                try (StoreReader reader = LmdbReader.open(directory)) {
                    assertThat(reader.bounds())
                            .as("step %d", step)
                            .isEqualTo(new LogBounds(log.getFirstLogIndex(), log.getLastLogIndex()));
                }
            }
        }
    }
}
