package io.raftify.docs.outbox;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

class Outbox {

    @ReplicatedState
    private final StoredMap<Long, String> unsent = StoredMap.create();

    @ReplicatedState
    private long lastNumber;

    @ReplicatedCommand("outbox.add")
    public void add(String payload, CommandContext context) {
        long number = ++lastNumber;
        context.schedule("outbox.send", Long.toString(number), Duration.ZERO);
        unsent.put(number, payload);
    }

    @ReplicatedQuery
    public @Nullable String payload(long number) {
        return unsent.get(number);
    }

    @ReplicatedCommand("outbox.sent")
    public void sent(long number) {
        unsent.remove(number);
    }

    @ReplicatedQuery
    public int size() {
        return unsent.size();
    }
}
