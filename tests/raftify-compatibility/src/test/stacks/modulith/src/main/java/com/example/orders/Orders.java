package com.example.orders;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import org.springframework.stereotype.Component;

@Component
public class Orders {

    public record Placed(int number) {}

    @ReplicatedState
    private int count;

    @ReplicatedCommand("orders.place")
    public void place(CommandContext context) {
        context.publish(new Placed(++count));
    }
}
