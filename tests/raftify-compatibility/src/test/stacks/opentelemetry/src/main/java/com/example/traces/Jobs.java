package com.example.traces;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.springframework.stereotype.Component;

@Component
public class Jobs {

    public record Added(int number) {}

    @ReplicatedState
    private int count;

    @ReplicatedCommand("jobs.open")
    public int open() {
        return count;
    }

    @ReplicatedCommand("jobs.add")
    public CompletableFuture<Integer> add(CommandContext context) {
        count++;
        context.schedule("jobs.run", "job-" + count, Duration.ZERO);
        context.publish(new Added(count));
        return CompletableFuture.completedFuture(count);
    }

    @ReplicatedQuery
    public CompletableFuture<Integer> count() {
        return CompletableFuture.completedFuture(count);
    }
}
