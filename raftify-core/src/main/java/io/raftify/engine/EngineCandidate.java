package io.raftify.engine;

import com.alipay.sofa.jraft.core.Elections;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import java.util.Set;

/** The engine's node as {@link Succession} sees it. */
record EngineCandidate(NodeImpl node) implements Succession.Candidate {

    @Override
    public Set<String> voters() {
        return EngineNames.nodeIds(node.getCurrentConf().getPeers());
    }

    @Override
    public long lastIndex() {
        return EngineInternals.log(node).getLastLogIndex();
    }

    /** A member with entries left to apply skips its turn: as the leader, it could serve nobody until it has caught up. */
    @Override
    public void stand(long term) {
        if (node.getNodeState() == State.STATE_FOLLOWER
                && node.getLastAppliedLogIndex() >= EngineInternals.commitIndex(node)) {
            Elections.standInTerm(node, term);
        }
    }
}
