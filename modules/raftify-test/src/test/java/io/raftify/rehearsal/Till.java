package io.raftify.rehearsal;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import org.jspecify.annotations.NullMarked;
import org.springframework.stereotype.Component;

@NullMarked
@Component
class Till {

    @ReplicatedState
    private int total;

    @ReplicatedCommand("till.pay")
    public int pay(int amount) {
        if (amount > 50) {
            throw new IllegalArgumentException("over the limit");
        }
        total += amount;
        return total;
    }
}
