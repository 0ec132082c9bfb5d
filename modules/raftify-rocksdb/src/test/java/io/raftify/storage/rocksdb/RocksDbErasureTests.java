package io.raftify.storage.rocksdb;

import io.raftify.member.ErasureContract;
import org.jspecify.annotations.NullMarked;

@NullMarked
class RocksDbErasureTests extends ErasureContract {

    @Override
    protected String storageType() {
        return "rocksdb";
    }
}
