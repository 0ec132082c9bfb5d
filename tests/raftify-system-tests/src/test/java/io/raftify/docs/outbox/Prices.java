package io.raftify.docs.outbox;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

class Prices {

    @ReplicatedState
    private final StoredMap<Long, Long> prices = StoredMap.create();

    @ReplicatedCommand("prices.set")
    public void set(long item, long cents, CommandContext context) {
        context.schedule("prices.mirror", Long.toString(item), Duration.ZERO);
        prices.put(item, cents);
    }

    @ReplicatedCommand("prices.remove")
    public void remove(long item, CommandContext context) {
        context.schedule("prices.mirror", Long.toString(item), Duration.ZERO);
        prices.remove(item);
    }

    @ReplicatedQuery
    public @Nullable Long find(long item) {
        return prices.get(item);
    }

    @ReplicatedCommand("prices.backfill")
    public void backfill(CommandContext context) {
        context.schedule("prices.backfill-step", Long.toString(Long.MIN_VALUE), Duration.ZERO);
    }

    @ReplicatedTimer("prices.backfill-step")
    void backfillStep(String from, CommandContext context) {
        Long item = prices.ceilingKey(Long.parseLong(from));
        for (int i = 0; i < 500 && item != null; i++) {
            context.schedule("prices.mirror", item.toString(), Duration.ZERO);
            item = prices.higherKey(item);
        }
        if (item != null) {
            context.schedule("prices.backfill-step", item.toString(), Duration.ofSeconds(1));
        }
    }

    /** Adds entries as a version of the application without the mirror did. */
    @ReplicatedCommand("prices.load")
    public void load(int count) {
        for (long item = 0; item < count; item++) {
            prices.put(item, item);
        }
    }

    @ReplicatedQuery
    public Map<Long, Long> all() {
        return new TreeMap<>(prices);
    }
}
