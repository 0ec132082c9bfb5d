package io.raftify.docs.outbox;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.List;

/** Uses both recipes in one command. Its journal tells the test which events to expect, even after a call with an unknown outcome. */
class Shop {

    static final long REMOVED = -1;

    private final Prices prices;
    private final Outbox outbox;

    @ReplicatedState
    private final List<String> journal = new ArrayList<>();

    Shop(Prices prices, Outbox outbox) {
        this.prices = prices;
        this.outbox = outbox;
    }

    @ReplicatedCommand("shop.change")
    public void change(long item, long cents, CommandContext context) {
        if (cents == REMOVED) {
            prices.remove(item, context);
        } else {
            prices.set(item, cents, context);
        }
        // Two events of one log entry must keep their order too.
        for (String event : List.of("item " + item + " changed", "item " + item + " costs " + cents)) {
            outbox.add(event, context);
            journal.add(event);
        }
    }

    @ReplicatedQuery
    public List<String> journal() {
        return List.copyOf(journal);
    }
}
