package io.raftify.replication.upgrade;

import io.raftify.node.PeerStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeListener;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Announces a feature of this version of the library, and tells whether every other member has it too. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class PeerFeature implements RaftNodeListener {

    private static final byte[] PRESENT = {1};

    private final String name;

    /** Cached, because the member's status is too expensive for every command. */
    private volatile @Nullable List<String> peers;

    public PeerFeature(String name) {
        this.name = name;
    }

    /** To be called before the member starts. */
    public void announce(RaftNode node) {
        node.announce(name, PRESENT);
        node.addListener(this);
    }

    /** False also while a member has not been heard from since this one started. */
    public boolean isOnAllMembers(RaftNode node) {
        List<String> known = peers;
        for (String peer : known != null ? known : findPeers(node)) {
            if (node.announced(peer, name) == null) {
                return false;
            }
        }
        return true;
    }

    private synchronized List<String> findPeers(RaftNode node) {
        List<String> found =
                node.status().peers().stream().map(PeerStatus::nodeId).toList();
        peers = found;
        return found;
    }

    @Override
    public synchronized void membersChanged(Set<String> voters, Set<String> learners) {
        peers = null;
    }

    @Override
    public synchronized void announced(String nodeId) {
        peers = null;
    }
}
