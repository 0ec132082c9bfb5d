package com.example.till;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Looks the fee up in the environment. */
@Component
@Profile("lookup")
public class LookupTill implements Till {

    private final Environment environment;

    @ReplicatedState
    private int total;

    LookupTill(Environment environment) {
        this.environment = environment;
    }

    @Override
    @ReplicatedCommand("till.charge")
    public int charge() {
        total += environment.getRequiredProperty("shop.fee", Integer.class);
        return total;
    }

    @Override
    @ReplicatedQuery
    public int total() {
        return total;
    }
}
