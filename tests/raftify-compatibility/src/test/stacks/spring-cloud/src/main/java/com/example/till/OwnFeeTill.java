package com.example.till;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Has configuration properties itself, so a refresh replaces the object behind its proxy. */
@Component
@Profile("own")
@ConfigurationProperties("shop")
public class OwnFeeTill implements Till {

    private int fee;

    @ReplicatedState
    private int total;

    public void setFee(int fee) {
        this.fee = fee;
    }

    @Override
    @ReplicatedCommand("till.charge")
    public int charge() {
        total += fee;
        return total;
    }

    @Override
    @ReplicatedQuery
    public int total() {
        return total;
    }
}
