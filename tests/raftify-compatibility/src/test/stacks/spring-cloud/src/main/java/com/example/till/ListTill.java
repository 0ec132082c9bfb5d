package com.example.till;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.List;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Adds the fees of all beans in the refresh scope. */
@Component
@Profile("list")
public class ListTill implements Till {

    private final List<ScopedFee> fees;

    @ReplicatedState
    private int total;

    ListTill(List<ScopedFee> fees) {
        this.fees = fees;
    }

    @Override
    @ReplicatedCommand("till.charge")
    public int charge() {
        for (ScopedFee fee : fees) {
            total += fee.amount();
        }
        return total;
    }

    @Override
    @ReplicatedQuery
    public int total() {
        return total;
    }
}
