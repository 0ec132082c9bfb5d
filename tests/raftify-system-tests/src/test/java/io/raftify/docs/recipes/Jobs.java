package io.raftify.docs.recipes;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.StoredMap;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

class Jobs {

    enum Status {
        OPEN,
        DONE,
        FAILED
    }

    record Job(String input, Status status) {}

    @ReplicatedState
    private final StoredMap<String, Job> jobs = StoredMap.create();

    @ReplicatedState
    private int open;

    @ReplicatedCommand("jobs.submit")
    public boolean submit(String id, String input, CommandContext context) {
        if (jobs.containsKey(id)) {
            return true; // The caller has repeated its request.
        }
        if (open >= 100) {
            return false;
        }
        context.schedule("jobs.run", id, Duration.ZERO);
        jobs.put(id, new Job(input, Status.OPEN));
        open++;
        return true;
    }

    @ReplicatedCommand("jobs.finish")
    public void finish(String id, Status status, CommandContext context) {
        Job job = jobs.get(id);
        if (job != null && job.status() == Status.OPEN) {
            context.schedule("jobs.forget", id, Duration.ofDays(1));
            jobs.put(id, new Job(job.input(), status));
            open--;
        }
    }

    @ReplicatedTimer("jobs.forget")
    void forget(String id) {
        jobs.remove(id);
    }

    @ReplicatedQuery
    public @Nullable Job find(String id) {
        return jobs.get(id);
    }
}
