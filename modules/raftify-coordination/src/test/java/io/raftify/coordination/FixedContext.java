package io.raftify.coordination;

import io.raftify.annotation.CommandContext;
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
}
