package io.raftify.member.calls;

import io.raftify.member.apply.DiskRoom;
import io.raftify.member.dedup.KeyRetentionWatch;
import io.raftify.node.KeyPolicy;
import io.raftify.node.KeyRetention;
import java.util.concurrent.atomic.AtomicInteger;

/** Each entry expires a few idempotency keys. While a full disk keeps commands out of the log, this appends empty entries instead. */
public final class KeyCleanup {

    private static final int MAX_IN_FLIGHT = 200;

    private final DiskRoom room;
    private final KeyRetentionWatch keys;
    private final Calls calls;
    private final AtomicInteger inFlight = new AtomicInteger();

    public KeyCleanup(DiskRoom room, KeyRetentionWatch keys, Calls calls) {
        this.room = room;
        this.keys = keys;
        this.calls = calls;
    }

    /** To be called on the leader several times a second, by one thread. */
    public void check() {
        if (room.reserve().isOpen() && room.refusalOfAll() != null && hasObsoleteKeys()) {
            for (int left = MAX_IN_FLIGHT - inFlight.get(); left > 0; left--) {
                inFlight.incrementAndGet();
                var unused = calls.appendEmpty().whenComplete((none, ended) -> inFlight.decrementAndGet());
            }
        }
    }

    private boolean hasObsoleteKeys() {
        KeyPolicy policy = keys.budget().policy();
        KeyRetention now = keys.retention();
        return policy != null
                && now.oldestAge().compareTo(now.keys() > policy.capacity() ? policy.minimum() : policy.retention())
                        > 0;
    }
}
