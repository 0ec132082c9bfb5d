package io.raftify.replication;

import io.raftify.node.RaftNodeListener;
import io.raftify.replication.admission.CommandAdmission;
import org.jspecify.annotations.Nullable;

/**
 * Tells the status endpoint why a command cannot be called during a deployment, and tells {@link CommandAdmission} when a member announces
 * another build. Internal. Thread-safe.
 */
public final class HoldBack implements RaftNodeListener {

    private final CommandAdmission admission;

    HoldBack(CommandAdmission admission) {
        this.admission = admission;
    }

    @Override
    public void announced(String nodeId) {
        admission.announced(nodeId);
    }

    /** Why calls of the command are refused on this member now, naming the members that lack it; null if they are not. */
    public @Nullable String reason(ReplicatedMethod method) {
        return admission.reason(method);
    }
}
