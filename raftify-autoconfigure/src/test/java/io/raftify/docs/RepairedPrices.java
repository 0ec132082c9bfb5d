package io.raftify.docs;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import org.jspecify.annotations.NullMarked;

/** The example of rejected entries in docs/changing-state.md. */
@NullMarked
class RepairedPrices {

    record Price(int cents) {}

    @ReplicatedState
    private final StoredMap<String, Price> prices = StoredMap.create();

    @ReplicatedCommand("prices.repair")
    public void repair() {
        prices.rejectedEntries().limit(1_000).forEach(entry -> {
            if (entry.key() != null) {
                prices.put(entry.key(), new Price(1));
            } else {
                prices.removeRejected(entry.id());
            }
        });
    }
}
