package io.raftify.storage.lmdb;

import io.raftify.member.RepairContract;
import org.jspecify.annotations.NullMarked;

@NullMarked
class LmdbRepairTests extends RepairContract {

    @Override
    protected String storageType() {
        return "lmdb";
    }
}
