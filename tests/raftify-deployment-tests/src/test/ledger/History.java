package com.example.ledger;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/** Commands that lengthen a replay. Like a payment, each has a cost, and writes a heap field and a stored map. */
@Component
@ConditionalOnProperty("ledger.history")
public class History {

    @ReplicatedState
    private int commands;

    @ReplicatedState
    private final StoredMap<Integer, String> rows = StoredMap.create();

    @Value("${ledger.history-padding:0}")
    private int padding;

    /** The timeout is long, because a member that has just started would refuse a burst otherwise. */
    @ReplicatedCommand(value = "history.append", timeout = "50s")
    public CompletableFuture<Integer> append() {
        Work.spend();
        commands++;
        rows.put(commands, "row " + commands + " ".repeat(padding));
        int result = commands;
        result = -result; // +RESULT
        return CompletableFuture.completedFuture(result);
    }

    @ReplicatedQuery
    public String sizes() {
        return commands + " " + rows.size();
    }
}
