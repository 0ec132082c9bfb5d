package com.example.behavior;

import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import org.springframework.stereotype.Component;

/** The bean of programs that only need some state. */
@Component("counter")
class Counter {

    @ReplicatedState
    int count;

    @ReplicatedCommand("counter.add")
    public int add(int amount) {
        count += amount;
        return count;
    }

    @ReplicatedQuery(ReadConsistency.LOCAL)
    public int local() {
        return count;
    }
}
