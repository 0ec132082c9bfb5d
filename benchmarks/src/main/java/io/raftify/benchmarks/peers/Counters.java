package io.raftify.benchmarks.peers;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.benchmarks.harness.Sized;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The bean of {@link BeanPeer}. */
class Counters implements Sized {

    @ReplicatedState
    private final Map<Long, Long> counters = new HashMap<>();

    @ReplicatedCommand("counters.fill")
    public void fill(long from, long to) {
        for (long id = from; id < to; id++) {
            counters.put(id, 0L);
        }
    }

    @ReplicatedCommand("counters.add")
    public long add(long id) {
        return counters.merge(id, 1L, Long::sum);
    }

    @ReplicatedCommand("counters.add-later")
    public CompletableFuture<Long> addLater(long id) {
        return CompletableFuture.completedFuture(counters.merge(id, 1L, Long::sum));
    }

    @ReplicatedQuery
    public long get(long id) {
        return counters.getOrDefault(id, 0L);
    }

    @ReplicatedQuery(ReadConsistency.LEADER_LEASE)
    public long getByLease(long id) {
        return counters.getOrDefault(id, 0L);
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public long getLocally(long id) {
        return counters.getOrDefault(id, 0L);
    }

    /** Reads counters for 10 ms, and keeps a core busy meanwhile. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    public long report() {
        long sum = 0;
        long started = System.nanoTime();
        for (long id = 0; System.nanoTime() - started < 10_000_000; id++) {
            sum += counters.getOrDefault(id % 100, 0L);
        }
        return sum;
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return counters.size();
    }

    @ReplicatedQuery
    public long total() {
        return counters.values().stream().mapToLong(Long::longValue).sum();
    }
}
