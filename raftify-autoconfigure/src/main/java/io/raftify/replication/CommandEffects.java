package io.raftify.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Buffers what a command emits until it ends. Nested commands share it. Used by the apply thread. */
final class CommandEffects {

    private final List<Object> events = new ArrayList<>();

    void publish(Object event) {
        Objects.requireNonNull(event, "The event must not be null.");
        // One more than the queue holds is enough to overflow it.
        if (events.size() <= EventQueue.CAPACITY) {
            events.add(event);
        }
    }

    List<Object> events() {
        return events;
    }

    void rollBack() {
        events.clear();
    }
}
