package io.raftify.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.NodeStartException;
import io.raftify.storage.MemberStore;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksDbReaderTests {

    @TempDir
    Path directory;

    @Test
    void closingAReaderKeepsFilesThatAMemberCreatedMeanwhile() throws IOException {
        keep("first");
        try (StoreReader reader = RocksDbReader.open(directory)) {
            // Reopening flushes the write-ahead log to a table that the reader does not know.
            keep("second");
            assertThat(reader.records()).containsOnlyKeys(StoreReader.IDENTITY, "first");
        }
        keep("third");

        try (StoreReader reader = RocksDbReader.open(directory)) {
            assertThat(reader.records()).containsOnlyKeys(StoreReader.IDENTITY, "first", "second", "third");
        }
    }

    @Test
    void missingTableIsDamage() throws IOException {
        keep("first");
        keep("second");
        try (Stream<Path> files = Files.list(directory.resolve("log"))) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                Files.delete(table);
            }
        }

        assertThatThrownBy(() -> RocksDbReader.open(directory))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("is damaged")
                .hasMessageNotContaining("raftify-read-");
    }

    private void keep(String name) {
        try (MemberStore store = RocksDbMemberStore.open(directory, "cluster", "n1")) {
            assertThat(store.keep(name, new byte[] {1})).isTrue();
        }
    }
}
