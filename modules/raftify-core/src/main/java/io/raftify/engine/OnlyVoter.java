package io.raftify.engine;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.Elections;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import java.util.List;
import java.util.concurrent.locks.Lock;

/**
 * Corrects the engine after an interrupted change between one voter and two.
 *
 * <p>Until a removal is finished, the engine also needs the vote of the removed member. That member may be gone, or have a longer log
 * with which it cannot stand. The remaining voter was in every majority of the two, so it has all committed entries and can lead alone.
 */
record OnlyVoter(NodeImpl node, LeaderPromise promise) {

    /** May block. */
    void unblockElection() {
        if (node.getNodeState() != State.STATE_FOLLOWER || promise.remainingNanos() > 0) {
            return;
        }
        Lock lock = EngineInternals.writeLock(node);
        lock.lock();
        try {
            Elections.endUnlimitedLease(node);
            ConfigurationEntry newest = EngineInternals.configuration(node);
            if (newest.getConf().getPeers().equals(List.of(node.getNodeId().getPeerId()))
                    && newest.getOldConf().size() == 2) {
                newest.setOldConf(new Configuration());
            }
        } finally {
            lock.unlock();
        }
    }
}
