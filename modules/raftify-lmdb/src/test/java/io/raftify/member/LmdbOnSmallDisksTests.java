package io.raftify.member;

import io.raftify.node.StorageType;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** LMDB never shrinks its file, so a member must count the free pages in it as space for the log. */
@EnabledOnOs(OS.LINUX)
class LmdbOnSmallDisksTests extends LogOnSmallDisksTest {

    @Override
    String storageType() {
        return StorageType.LMDB;
    }
}
