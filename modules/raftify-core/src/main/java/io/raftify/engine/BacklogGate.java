package io.raftify.engine;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.raftify.member.consensus.Replica;
import io.raftify.member.consensus.ReplicaBacklog;

/**
 * Holds a follower back while its {@linkplain ReplicaBacklog backlog} is above the limit: the follower then stores no further commands.
 * Thread-safe.
 *
 * <p>Only committed entries count, because the member can apply those without its leader. A restarted leader commits nothing until a
 * majority has its whole log, so a limit on all entries could stop both for good.
 */
final class BacklogGate {

    private final NodeImpl node;
    private final EngineLog store;
    private final LogMemory memory;
    private final Replica replica;
    private final BacklogBytes bytes = new BacklogBytes(this::sizeOfEntry);

    /** The term of the leader whose commands are being refused, or 0. */
    private long refusedTerm;

    /** The entry before the first command that this leader has to send again. */
    private long refusedAfter;

    BacklogGate(NodeImpl node, EngineLog store, LogMemory memory, Replica replica) {
        this.node = node;
        this.store = store;
        this.memory = memory;
        this.replica = replica;
    }

    /** Returns whether the engine may handle the request. May read the disk. */
    boolean admit(AppendEntriesRequest request) {
        if (MessageKind.describe(request).bringsCommands()) {
            return admitCommands(request);
        }
        boolean probe = request.getEntriesCount() == 0 && request.hasData();
        return !probe || admitProbe(request);
    }

    private synchronized boolean admitCommands(AppendEntriesRequest request) {
        if (!isAboveLimit(request)) {
            refusedTerm = 0;
            return true;
        }
        long previous = request.getPrevLogIndex();
        refusedAfter = refusedTerm == request.getTerm() ? Math.min(refusedAfter, previous) : previous;
        refusedTerm = request.getTerm();
        replica.backlog().heldBack();
        return false;
    }

    /**
     * After a refusal, the leader probes the log once per heartbeat. If that succeeds, it reads and sends up to 32 MB of the same entries
     * again. Any other probe needs its answer, because a leader that does not know where the logs match gets no heartbeat through.
     */
    private synchronized boolean admitProbe(AppendEntriesRequest probe) {
        if (probe.getTerm() != refusedTerm || probe.getPrevLogIndex() != refusedAfter || !isAboveLimit(probe)) {
            return true;
        }
        replica.backlog().heldBack();
        return false;
    }

    private boolean isAboveLimit(AppendEntriesRequest request) {
        ReplicaBacklog backlog = replica.backlog();
        long limit = backlog.limit();
        if (limit == ReplicaBacklog.NO_LIMIT) {
            return false;
        }
        long delivered = backlog.deliveredIndex();
        return memory.mayExceedAfter(delivered, limit) && bytes.exceed(limit, delivered, committed(request));
    }

    /** The engine learns of a commit only when it has stored the entries, and many appends can arrive before that. */
    private long committed(AppendEntriesRequest request) {
        long received = Math.min(request.getPrevLogIndex(), EngineInternals.lastIndex(node));
        return Math.max(EngineInternals.commitIndex(node), Math.min(request.getCommittedIndex(), received));
    }

    /** Prefers the store, because the engine stops if an entry is compacted while the engine reads it from there. */
    private long sizeOfEntry(long index) {
        LogEntry entry = index <= store.getLastLogIndex()
                ? store.getEntry(index)
                : EngineInternals.log(node).getEntry(index);
        return entry == null || entry.getData() == null ? 0 : entry.getData().limit();
    }
}
