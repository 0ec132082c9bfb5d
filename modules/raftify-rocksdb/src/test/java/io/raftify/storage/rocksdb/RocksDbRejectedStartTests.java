package io.raftify.storage.rocksdb;

import io.raftify.storage.RejectedStartContract;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class RocksDbRejectedStartTests extends RejectedStartContract {

    @Override
    protected String type() {
        return "rocksdb";
    }

    @Test
    void anotherTypeIsRejectedWhetherRecordedOrInferred() throws IOException {
        assertRejected(settings -> settings.storageType("file"), "'rocksdb' store", "raftify.storage.type is 'file'");
        Files.delete(root.resolve("n1/member.id"));
        assertRejected(settings -> settings.storageType("file"), "'rocksdb' store", "raftify.storage.type is 'file'");
        assertStartsWithoutStorageType();
    }
}
