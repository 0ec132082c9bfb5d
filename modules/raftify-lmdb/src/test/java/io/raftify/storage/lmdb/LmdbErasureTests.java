package io.raftify.storage.lmdb;

import io.raftify.member.ErasureContract;
import org.jspecify.annotations.NullMarked;

@NullMarked
class LmdbErasureTests extends ErasureContract {

    @Override
    protected String storageType() {
        return "lmdb";
    }
}
