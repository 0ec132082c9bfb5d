package io.raftify.storage.file;

import io.raftify.node.StorageType;
import io.raftify.storage.KilledWriterContract;

class KilledWriterTest extends KilledWriterContract {

    KilledWriterTest() {
        super(StorageType.FILE);
    }
}
