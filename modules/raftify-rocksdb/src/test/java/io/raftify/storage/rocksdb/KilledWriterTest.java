package io.raftify.storage.rocksdb;

import io.raftify.storage.KilledWriterContract;

class KilledWriterTest extends KilledWriterContract {

    KilledWriterTest() {
        super("rocksdb");
    }
}
