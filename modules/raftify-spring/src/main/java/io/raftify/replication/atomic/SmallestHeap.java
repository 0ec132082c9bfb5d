package io.raftify.replication.atomic;

import io.raftify.node.RaftNodeListener;
import io.raftify.seam.InternalNode;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Tracks the smallest maximum heap among this member and those that it has heard since it started. Thread-safe. */
@NullMarked
final class SmallestHeap {

    private static final String PART = "heap";

    private final long own = Runtime.getRuntime().maxMemory();
    private final Map<String, Long> peers = new HashMap<>();
    private volatile long bytes = own;

    /** To be called before the member starts. */
    void announce(InternalNode node) {
        node.announce(PART, ByteBuffer.allocate(Long.BYTES).putLong(own).array());
        node.addListener(new RaftNodeListener() {
            @Override
            public void announced(String nodeId) {
                hear(node, nodeId);
            }

            @Override
            public void membersChanged(Set<String> voters, Set<String> learners) {
                Set<String> members = new HashSet<>(voters);
                members.addAll(learners);
                update(() -> peers.keySet().retainAll(members));
                // A joining member may have been heard, and dropped by an earlier change, before it was listed.
                members.forEach(member -> hear(node, member));
            }
        });
    }

    private void hear(InternalNode node, String peer) {
        byte[] heap = node.announced(peer, PART);
        if (heap != null && heap.length == Long.BYTES) {
            update(() -> peers.put(peer, ByteBuffer.wrap(heap).getLong()));
        }
    }

    private synchronized void update(Runnable change) {
        change.run();
        bytes = peers.values().stream().reduce(own, Math::min);
    }

    long bytes() {
        return bytes;
    }
}
