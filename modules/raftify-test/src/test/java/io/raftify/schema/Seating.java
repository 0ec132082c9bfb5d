package io.raftify.schema;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import org.springframework.stereotype.Component;

/** Has taken over a field of {@link Theatre}, and its command. */
@Component
class Seating {

    @ReplicatedState(formerly = "theatre.holds")
    private final StoredMap<Integer, String> holds = StoredMap.create();

    @ReplicatedCommand("theatre.hold")
    public void hold(int seat, String buyer) {
        holds.put(seat, buyer);
    }
}
