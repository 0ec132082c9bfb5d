package io.raftify.benchmarks.stored;

import io.raftify.annotation.ReplicatedQuery;
import io.raftify.replication.StoredIndex;
import java.util.Map;
import org.springframework.stereotype.Component;

/** Adds an index whose keys are unique and scattered. */
@Component("orders")
class OrdersWithIndex extends Orders {

    private final StoredIndex<ByReference, Long, Order> byReference = orders.index(ByReference.class);

    /** Reads the same orders as {@link #getMany}, by their references. */
    @ReplicatedQuery
    public long lookUpMany(long seed, int count, int entries) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            ByReference key = new ByReference(scramble(pick(seed + i, entries)));
            for (Map.Entry<Long, Order> found : byReference.get(key).toList()) {
                sum += found.getValue().placed();
            }
        }
        return sum;
    }
}
