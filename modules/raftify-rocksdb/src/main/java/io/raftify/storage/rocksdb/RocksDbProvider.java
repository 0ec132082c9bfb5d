package io.raftify.storage.rocksdb;

import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import io.raftify.storage.MemberStoreProvider;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/** See {@link RocksDbMemberStore}. */
public final class RocksDbProvider implements MemberStoreProvider {

    @Override
    public String name() {
        return "rocksdb";
    }

    @Override
    public MemberStore open(RaftNodeSettings settings) {
        Path dataDir = Objects.requireNonNull(settings.dataDir(), "checked by the settings");
        return RocksDbMemberStore.open(dataDir, settings.clusterName(), settings.nodeId());
    }

    @Override
    public StoreReader read(Path dataDir) throws IOException {
        return RocksDbReader.open(dataDir);
    }
}
