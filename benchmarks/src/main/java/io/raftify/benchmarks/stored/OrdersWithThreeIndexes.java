package io.raftify.benchmarks.stored;

import io.raftify.replication.StoredIndex;
import org.springframework.stereotype.Component;

/** Adds an index with many entries per key, and one whose keys ascend. */
@Component("orders")
class OrdersWithThreeIndexes extends OrdersWithIndex {

    final StoredIndex<ByCustomer, Long, Order> byCustomer = orders.index(ByCustomer.class);
    final StoredIndex<ByPlaced, Long, Order> byPlaced = orders.index(ByPlaced.class);
}
