package io.raftify.storage.rocksdb;

import io.raftify.member.RepairContract;
import org.jspecify.annotations.NullMarked;

@NullMarked
class RocksDbRepairTests extends RepairContract {

    @Override
    protected String storageType() {
        return "rocksdb";
    }
}
