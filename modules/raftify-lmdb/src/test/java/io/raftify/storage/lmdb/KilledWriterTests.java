package io.raftify.storage.lmdb;

import io.raftify.node.StorageType;
import io.raftify.storage.KilledWriterContract;

class KilledWriterTests extends KilledWriterContract {

    KilledWriterTests() {
        super(StorageType.LMDB);
    }
}
