package io.raftify.replication.upgrade;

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
    private final Announced<Boolean> present;

    /** Cached, because the member's status is too expensive for every command. */
    private volatile @Nullable List<String> peers;

    /** @param always a part that every version announces, which shows that a member was heard */
    public PeerFeature(String name, String always) {
        this.name = name;
        this.present = new Announced<>(name, always, bytes -> bytes.length > 0);
    }

    /** To be called before the member starts. */
    public void announce(RaftNode node) {
        node.announce(name, PRESENT);
        node.addListener(this);
    }

    /**
     * True if a majority of the members has the feature, and none is known to lack it. A member that has been down since this one
     * started must not switch the feature off.
     */
    public boolean isOnAllMembers(RaftNode node) {
        List<String> known = peers;
        List<String> others = known != null ? known : findPeers(node);
        return !present.poll(node, others, Announced.Unheard.BLOCK_WITHOUT_MAJORITY, has -> !has)
                .blocked();
    }

    private synchronized List<String> findPeers(RaftNode node) {
        List<String> found = Announced.peersOf(node);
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
