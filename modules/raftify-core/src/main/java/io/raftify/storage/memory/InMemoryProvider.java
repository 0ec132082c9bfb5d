package io.raftify.storage.memory;

import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageType;
import io.raftify.storage.MemberStore;
import io.raftify.storage.MemberStoreProvider;

/** See {@link InMemoryMemberStore}. */
public final class InMemoryProvider implements MemberStoreProvider {

    @Override
    public String name() {
        return StorageType.MEMORY;
    }

    @Override
    public MemberStore open(RaftNodeSettings settings) {
        return new InMemoryMemberStore();
    }
}
