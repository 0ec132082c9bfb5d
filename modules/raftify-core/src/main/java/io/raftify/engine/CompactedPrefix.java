package io.raftify.engine;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts what a leader sends from before this member's state. That happens when a snapshot of the previous leader finishes loading
 * after the new leader has probed the log.
 *
 * <p>The engine would reject such an append, because it cannot compare terms in the compacted part of its log, and the leader would go
 * further back without end. Applied entries are committed, and every later leader has the same ones (Raft paper, section 5.4), so they
 * match without a comparison. They are removed from the request, and the engine checks the rest.
 */
final class CompactedPrefix implements InboundCalls.AppendHandler {

    private final InboundCalls.AppendHandler appends;
    private final LongSupplier appliedIndex;
    private final LongSupplier storedTerm;

    /** @param appliedIndex the engine's, which is never before a snapshot */
    CompactedPrefix(InboundCalls.AppendHandler appends, LongSupplier appliedIndex, LongSupplier storedTerm) {
        this.storedTerm = storedTerm;
        this.appends = appends;
        this.appliedIndex = appliedIndex;
    }

    @Override
    public @Nullable Message handle(NodeImpl node, AppendEntriesRequest request, RpcRequestClosure done) {
        if (request.getPrevLogIndex() > 0) {
            return skipApplied(node, request, done);
        }
        if (request.getEntriesCount() == 0) {
            return appends.handle(node, request, done);
        }
        // The engine matches index 0 with any log, and would write these entries before a snapshot. No install ends
        // under its lock.
        Lock lock = EngineInternals.writeLock(node);
        lock.lock();
        try {
            return skipApplied(node, request, done);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Message skipApplied(NodeImpl node, AppendEntriesRequest request, RpcRequestClosure done) {
        long previous = request.getPrevLogIndex();
        long applied = appliedIndex.getAsLong();
        if (previous >= applied) {
            return appends.handle(node, request, done);
        }
        LogManager log = EngineInternals.log(node);
        if (log.getTerm(previous) != 0) {
            return appends.handle(node, request, done);
        }
        int count = request.getEntriesCount();
        int skipped = (int) Math.min(count, applied - previous);
        List<EntryMeta> entries = request.getEntriesList();
        long skippedTerm = skipped == 0
                ? request.getPrevLogTerm()
                : entries.get(skipped - 1).getTerm();
        AppendEntriesRequest.Builder rest = request.toBuilder().clearEntries().clearData();
        if (skipped < count) {
            long skippedBytes = entries.subList(0, skipped).stream()
                    .mapToLong(EntryMeta::getDataLen)
                    .sum();
            rest.setPrevLogIndex(applied)
                    .setPrevLogTerm(skippedTerm)
                    .addAllEntries(entries.subList(skipped, count))
                    .setData(request.getData().substring(Math.toIntExact(skippedBytes)));
            return appends.handle(node, rest.build(), done);
        }
        // As a heartbeat at index 0, the request still has its term checked, and commits nothing.
        Message answer =
                appends.handle(node, rest.setPrevLogIndex(0).setPrevLogTerm(0).build(), done);
        // Terms never decrease in a log. The term is 0 until the log has learned of a snapshot that has just been
        // loaded.
        if (answer instanceof AppendEntriesResponse response
                && response.getSuccess()
                && skippedTerm > log.getTerm(applied)) {
            return RpcFactoryHelper.responseFactory()
                    .newResponse(
                            AppendEntriesResponse.getDefaultInstance(),
                            RaftError.EBUSY,
                            "The entries cannot be matched with this member's state at index %d",
                            applied);
        }
        return answer;
    }

    /** The engine would download a snapshot that is older than the state and then fail to load it, each time that it is offered. */
    @Override
    public @Nullable Message install(NodeImpl node, InstallSnapshotRequest request, RpcRequestClosure done) {
        long applied = appliedIndex.getAsLong();
        if (request.getMeta().getLastIncludedIndex() < applied
                && request.getTerm() == storedTerm.getAsLong()
                && request.getMeta().getLastIncludedTerm()
                        <= EngineInternals.log(node).getTerm(applied)) {
            return InstallSnapshotResponse.newBuilder()
                    .setTerm(request.getTerm())
                    .setSuccess(true)
                    .build();
        }
        return appends.install(node, request, done);
    }
}
