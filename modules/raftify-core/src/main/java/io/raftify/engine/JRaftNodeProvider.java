package io.raftify.engine;

import io.raftify.internal.StartupWait;
import io.raftify.member.MemberParts;
import io.raftify.member.consensus.Consensus;
import io.raftify.node.NodeStartException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeProvider;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.storage.StoredType;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Makes members on SOFAJRaft for {@link RaftNode#create}. */
public final class JRaftNodeProvider implements RaftNodeProvider {

    /** What members are put together from; test kits replace some of it. */
    public static MemberParts parts() {
        EngineClassPath.check(JRaftNodeProvider.class.getClassLoader());
        return MemberParts.with(new Consensus.Factory() {
            @Override
            public Consensus create(Consensus.Parts parts) {
                return new JRaftConsensus(parts);
            }

            @Override
            public void unpack(Path archive, String name, Path dataDir) throws IOException {
                new BackupArchive(archive, name, StartupWait::checkShutdown).restore(dataDir);
            }
        });
    }

    @Override
    public RaftNode create(RaftNodeSettings settings, StateMachine stateMachine) {
        return parts().create(settings, stateMachine);
    }

    @Override
    public @Nullable String recordedStorageType(Path dataDir) {
        try {
            return StoredType.of(dataDir);
        } catch (NodeStartException reportedAtStart) {
            return null;
        }
    }
}
