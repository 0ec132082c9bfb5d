package com.example.till;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Reads the fee from a bean in the refresh scope. */
@Component
@Profile("scoped")
public class ScopedTill implements Till {

    private final ScopedFee fee;

    @ReplicatedState
    private int total;

    ScopedTill(ScopedFee fee) {
        this.fee = fee;
    }

    @Override
    @ReplicatedCommand("till.charge")
    public int charge() {
        total += fee.amount();
        return total;
    }

    @Override
    @ReplicatedQuery
    public int total() {
        return total;
    }
}
