package io.raftify.engine;

import io.raftify.member.MemberParts;
import io.raftify.node.NodeStartException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeProvider;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.storage.StoredType;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Makes members on SOFAJRaft for {@link RaftNode#create}. */
public final class JRaftNodeProvider implements RaftNodeProvider {

    /** What members are put together from; test kits replace some of it. */
    public static MemberParts parts() {
        EngineClassPath.check(JRaftNodeProvider.class.getClassLoader());
        return MemberParts.with(JRaftConsensus::new);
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
