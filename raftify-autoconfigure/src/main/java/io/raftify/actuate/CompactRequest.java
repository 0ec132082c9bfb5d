package io.raftify.actuate;

import io.raftify.internal.DaemonThreads;
import io.raftify.node.CompactionReport;
import io.raftify.node.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One request for a compaction, which may take several. The log index tells a continuation from a new compaction. */
final class CompactRequest {

    private static final Executor REPORTS =
            DaemonThreads.named("raftify-compaction-report").onDemand(4);

    private final RaftNode node;
    private final Supplier<List<String>> retained;
    private final @Nullable Long requestedIndex;

    /** Null until the compaction has begun. */
    private volatile @Nullable Long index;

    CompactRequest(RaftNode node, @Nullable Long requestedIndex, Supplier<List<String>> retained) {
        this.node = node;
        this.requestedIndex = requestedIndex;
        this.retained = retained;
    }

    CompletableFuture<CompactionReport> begin(@Nullable String nodeId, Duration timeout) {
        if (nodeId != null) {
            throw new IllegalArgumentException("a compaction acts on every member, so it takes no 'nodeId'");
        }
        if (requestedIndex != null && requestedIndex < 1) {
            throw new IllegalArgumentException("'index' must be at least 1, but is " + requestedIndex);
        }
        CompletableFuture<Long> barrier =
                requestedIndex != null ? CompletableFuture.completedFuture(requestedIndex) : node.readIndex(timeout);
        return barrier.thenCompose(through -> {
                    index = through;
                    return node.compact(through, timeout);
                })
                // Not on a thread of the member, because reading the state may wait for a command.
                .thenApplyAsync(
                        report -> new CompactionReport(
                                report.index(),
                                report.members(),
                                Stream.concat(report.retained().stream(), retained.get().stream())
                                        .toList()),
                        REPORTS);
    }

    /** The body of a response 503. */
    Map<String, Object> unfinished(String reason) {
        Long begun = index;
        return begun == null ? Map.of("detail", reason) : Map.of("detail", reason, "index", begun);
    }
}
