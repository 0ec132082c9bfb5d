package com.example.till;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Reads the fee from configuration properties. */
@Component
@Profile("bound")
public class BoundTill implements Till {

    private final Fees fees;

    @ReplicatedState
    private int total;

    BoundTill(Fees fees) {
        this.fees = fees;
    }

    @Override
    @ReplicatedCommand("till.charge")
    public int charge() {
        total += fees.getFee();
        return total;
    }

    @Override
    @ReplicatedQuery
    public int total() {
        return total;
    }
}
