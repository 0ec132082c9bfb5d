package io.raftify.storage.lmdb;

import io.raftify.storage.RejectedStartContract;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

class LmdbRejectedStartTests extends RejectedStartContract {

    @Override
    protected String type() {
        return "lmdb";
    }

    @Test
    void anotherTypeIsRejectedWhetherRecordedOrInferred() throws IOException {
        assertRejected(settings -> settings.storageType("file"), "'lmdb' store", "raftify.storage.type is 'file'");
        Files.delete(root.resolve("n1/member.id"));
        assertRejected(settings -> settings.storageType("file"), "'lmdb' store", "raftify.storage.type is 'file'");
        assertStartsWithoutStorageType();
    }
}
