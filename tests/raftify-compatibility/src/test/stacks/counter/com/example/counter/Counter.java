package com.example.counter;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import org.springframework.stereotype.Component;

@Component
public class Counter {

    @ReplicatedState
    private int count;

    @ReplicatedCommand("counter.add")
    public int add() {
        return ++count;
    }
}
