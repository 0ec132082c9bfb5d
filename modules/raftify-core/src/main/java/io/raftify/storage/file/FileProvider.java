package io.raftify.storage.file;

import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StorageType;
import io.raftify.storage.MemberStore;
import io.raftify.storage.MemberStoreProvider;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/** See {@link FileMemberStore}. */
public final class FileProvider implements MemberStoreProvider {

    @Override
    public String name() {
        return StorageType.FILE;
    }

    @Override
    public MemberStore open(RaftNodeSettings settings) {
        Path dataDir = Objects.requireNonNull(settings.dataDir(), "checked by the settings");
        return FileMemberStore.open(dataDir, settings.clusterName(), settings.nodeId(), settings.minFreeSpace());
    }

    @Override
    public StoreReader read(Path dataDir) throws IOException {
        return new LogOnDisk(dataDir);
    }
}
