package io.raftify.storage.lmdb;

import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageType;
import io.raftify.storage.MemberStore;
import io.raftify.storage.MemberStoreProvider;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/** Provides the store type {@code lmdb}. The native library is loaded only by {@link #open}. */
public final class LmdbProvider implements MemberStoreProvider {

    @Override
    public String name() {
        return StorageType.LMDB;
    }

    @Override
    public MemberStore open(RaftNodeSettings settings) {
        Path dataDir = Objects.requireNonNull(settings.dataDir(), "checked by the settings");
        return LmdbMemberStore.open(dataDir, settings.clusterName(), settings.nodeId(), settings.lmdbMapSize());
    }

    @Override
    public StoreReader read(Path dataDir) throws IOException {
        return LmdbReader.open(dataDir);
    }
}
