package io.raftify.benchmarks.writes;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.benchmarks.harness.Sized;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Counters with short names. */
class Tally implements Sized {

    @ReplicatedState
    private final Map<String, Long> counters = new HashMap<>();

    static String name(long id) {
        return "c" + id;
    }

    @ReplicatedCommand("tally.fill")
    public void fill(long from, long to) {
        for (long id = from; id < to; id++) {
            counters.put(name(id), 0L);
        }
    }

    @ReplicatedCommand("tally.add")
    public CompletableFuture<Long> add(String name) {
        return CompletableFuture.completedFuture(counters.merge(name, 1L, Long::sum));
    }

    @Override
    @ReplicatedQuery
    public int size() {
        return counters.size();
    }
}
