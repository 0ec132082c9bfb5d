package io.raftify.benchmarks.shop.app;

import io.raftify.annotation.LeaderEffect;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.context.event.EventListener;

/** Receives the effect and the event of a checkout. It counts them, where a real shop would send a mail and update a browser. */
public class Confirmations {

    private final Shop shop;
    private final LongAdder effects = new LongAdder();
    private final LongAdder events = new LongAdder();

    Confirmations(Shop shop) {
        this.shop = shop;
    }

    @LeaderEffect(value = Shop.CONFIRM, concurrency = "256")
    void confirm(String id) {
        if (shop.order(UUID.fromString(id)).isEmpty()) {
            throw new IllegalStateException("Order " + id + " does not exist.");
        }
        effects.increment();
    }

    @EventListener(Shop.CheckedOut.class)
    void checkedOut() {
        events.increment();
    }

    /** How many effects have run on this member. */
    public long effects() {
        return effects.sum();
    }

    /** How many events this member has delivered. */
    public long events() {
        return events.sum();
    }
}
