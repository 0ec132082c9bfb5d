package io.raftify.engine;

import com.alipay.sofa.jraft.core.Elections;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import io.raftify.member.consensus.Replica;
import io.raftify.storage.LogPosition;
import java.util.Set;

/** The engine's node as {@link Succession} sees it. */
record EngineCandidate(NodeImpl node, Replica replica) implements Succession.Candidate {

    @Override
    public Set<String> voters() {
        return EngineNames.nodeIds(node.getCurrentConf().getPeers());
    }

    @Override
    public LogPosition endOfLog() {
        LogId last = EngineInternals.log(node).getLastLogId(false);
        return new LogPosition(last.getTerm(), last.getIndex());
    }

    @Override
    public boolean isBusy() {
        return node.getLastAppliedLogIndex() < EngineInternals.commitIndex(node) || replica.isInLongQuery();
    }

    @Override
    public void stand(long term) {
        if (node.getNodeState() == State.STATE_FOLLOWER) {
            Elections.standInTerm(node, term);
        }
    }
}
