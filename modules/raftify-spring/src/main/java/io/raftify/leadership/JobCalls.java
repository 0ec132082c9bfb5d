package io.raftify.leadership;

import io.raftify.leadership.work.LeaderWork.Job;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Remembers when each {@link LeaderOnly} method was last called, also if the call was skipped. Thread-safe. */
final class JobCalls {

    private final Map<Job, Long> calledAt = new ConcurrentHashMap<>();

    /** Records a call, and returns the time since the previous one; null if there was none. */
    @Nullable Duration sincePrevious(Job job) {
        long now = System.nanoTime();
        Long previous = calledAt.put(job, now);
        return previous == null ? null : Duration.ofNanos(now - previous);
    }
}
