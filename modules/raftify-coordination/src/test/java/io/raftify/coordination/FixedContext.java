package io.raftify.coordination;

import io.raftify.annotation.CommandContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;

/** The context of a command that a test applies directly. */
record FixedContext(long index, long term, Instant time, String proposer) implements CommandContext {

    @Override
    public Random random() {
        return new Random(index);
    }

    @Override
    public UUID uuid() {
        return new UUID(term, index);
    }

    @Override
    public String commandId() {
        return Long.toString(index);
    }

    @Override
    public void publish(Object event) {
        throw new AssertionError("Unexpected event: " + event);
    }

    @Override
    public void schedule(String task, String key, Duration delay) {
        throw new AssertionError("Unexpected timer: " + task);
    }

    @Override
    public boolean cancel(String task, String key) {
        throw new AssertionError("Unexpected cancellation: " + task);
    }
}
