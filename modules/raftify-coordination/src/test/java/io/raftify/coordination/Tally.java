package io.raftify.coordination;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A bean whose commands and queries a test can hold up. */
@NullMarked
class Tally {

    static final AtomicInteger slowQueries = new AtomicInteger();
    static volatile CompletableFuture<Boolean> released = new CompletableFuture<>();

    record Counted(long count) {}

    @ReplicatedState
    private long count;

    @ReplicatedCommand("tally.add")
    public CompletableFuture<Long> add(@Nullable CommandContext context) {
        Objects.requireNonNull(context).publish(new Counted(++count));
        return CompletableFuture.completedFuture(count);
    }

    @ReplicatedCommand(value = "tally.add-soon", timeout = "3s")
    public long addSoon() {
        return ++count;
    }

    @ReplicatedCommand("tally.hold")
    public CompletableFuture<Boolean> hold() {
        return CompletableFuture.completedFuture(released.join());
    }

    @ReplicatedQuery
    public long count() {
        return count;
    }

    @ReplicatedQuery
    public CompletableFuture<Boolean> slow() {
        slowQueries.incrementAndGet();
        return CompletableFuture.completedFuture(released.join());
    }
}
