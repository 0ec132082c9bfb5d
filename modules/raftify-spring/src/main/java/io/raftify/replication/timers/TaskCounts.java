package io.raftify.replication.timers;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts, by task, the timers and effects that this member has run as the leader. */
public final class TaskCounts {

    private final Map<String, LongAdder> completed = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> stuck = new ConcurrentHashMap<>();
    private final FailureStreaks streaks = new FailureStreaks();

    public LongAdder completed(String task) {
        return completed.computeIfAbsent(task, name -> new LongAdder());
    }

    public LongAdder failures(String task) {
        return failures.computeIfAbsent(task, name -> new LongAdder());
    }

    /** The attempts that have exceeded their timeout and are still running. */
    public AtomicInteger stuck(String task) {
        return stuck.computeIfAbsent(task, name -> new AtomicInteger());
    }

    FailureStreaks streaks() {
        return streaks;
    }
}
