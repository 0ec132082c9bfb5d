package com.example.ledger;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/** A large heap state, and commands that lengthen the log without adding state. */
@Component
@ConditionalOnProperty("ledger.bulk")
public class Bulk {

    @ReplicatedState
    private final List<byte[]> blocks = new ArrayList<>();

    @ReplicatedState
    private int passed;

    @ReplicatedCommand(value = "bulk.keep", timeout = "50s")
    public void keep(byte[] block) {
        blocks.add(block);
    }

    /** Returns the index of its entry. */
    @ReplicatedCommand("bulk.pass")
    public CompletableFuture<Long> pass(byte[] block, CommandContext context) {
        Work.lag();
        passed++;
        return CompletableFuture.completedFuture(context.index());
    }

    @ReplicatedQuery
    public String sizes() {
        return blocks.size() + " " + passed;
    }

    /** Keeps this member from running commands until the action ends. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    public int readWhile(Runnable action) {
        action.run();
        return passed;
    }
}
