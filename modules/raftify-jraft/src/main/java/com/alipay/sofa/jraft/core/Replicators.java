package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.ThreadId;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;

/** Inspects and replaces a leader's replicators, which the engine does not expose. The methods may block. */
public final class Replicators {

    private static final VarHandle GROUP = field(NodeImpl.class, "replicatorGroup", ReplicatorGroup.class);
    private static final VarHandle READER = field(Replicator.class, "reader", SnapshotReader.class);
    private static final Method CATCH_UP_TIMED_OUT = catchUpTimedOut();

    private Replicators() {}

    /** Whether the node leads and replicates to this peer. */
    public static boolean exists(NodeImpl node, PeerId peer) {
        ReplicatorGroup group = group(node);
        return group != null && group.contains(peer);
    }

    /**
     * Whether the replicator waits for a snapshot transfer that it has given up. A rejected probe discards all requests in flight but
     * keeps the state, in which the replicator starts no other transfer and has no timeout.
     */
    public static boolean isStuck(NodeImpl node, PeerId peer) {
        ThreadId id = group(node).getReplicator(peer);
        if (id == null || ((Replicator) id.getData()).getState() != Replicator.State.Snapshot) {
            return false;
        }
        Replicator replicator = (Replicator) id.lock();
        if (replicator == null) {
            return false;
        }
        try {
            return replicator.getState() == Replicator.State.Snapshot && READER.get(replicator) == null;
        } finally {
            id.unlock();
        }
    }

    /** Replaces the peer's replicator by a new one, as at the start of a term. Does nothing if there is none. */
    public static void restart(NodeImpl node, PeerId peer) {
        node.writeLock.lock();
        try {
            ReplicatorGroup group = group(node);
            ThreadId id = group.getReplicator(peer);
            if (id == null || node.getNodeState() != State.STATE_LEADER) {
                return;
            }
            ReplicatorType type = ((Replicator) id.getData()).getOpts().getReplicatorType();
            // A stopped replicator forgets a membership change that waits for it. After a timeout, the change waits for
            // the new one.
            CATCH_UP_TIMED_OUT.invoke(null, id);
            group.stopReplicator(peer);
            group.addReplicator(peer, type);
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException("The engine could not restart its replication to " + peer, failed);
        } finally {
            node.writeLock.unlock();
        }
    }

    /** Tells the peer to stand for election once it has stored this entry. Returns false if the peer has no replicator. */
    public static boolean handOver(NodeImpl node, PeerId peer, long lastIndex) {
        return group(node).transferLeadershipTo(peer, lastIndex);
    }

    private static ReplicatorGroup group(NodeImpl node) {
        return (ReplicatorGroup) GROUP.get(node);
    }

    private static VarHandle field(Class<?> owner, String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVarHandle(owner, name, type);
        } catch (ReflectiveOperationException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }

    private static Method catchUpTimedOut() {
        try {
            Method method = Replicator.class.getDeclaredMethod("onCatchUpTimedOut", ThreadId.class);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException anotherEngine) {
            throw new LinkageError("This is not the engine that raftify was built with", anotherEngine);
        }
    }
}
