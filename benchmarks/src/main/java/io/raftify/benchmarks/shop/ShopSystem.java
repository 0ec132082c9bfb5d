package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Results;
import java.time.Duration;
import java.util.List;

/** Three servers on loopback that hold a shop, with the data for some jobs. */
interface ShopSystem {

    String name();

    List<Job> jobs();

    /** Returns once the data is loaded. */
    void start() throws Exception;

    void warmUp() throws Exception;

    /** One round. A system whose work has cycles runs for one cycle instead of the given time. */
    Measurement run(Job job, Duration time) throws Exception;

    /** Measures what depends on the results of the rounds. */
    default void afterRounds() throws Exception {}

    /** Processor time that the servers and the callers have used. */
    Duration cpu();

    /** Throws unless the data adds up. */
    void audit() throws Exception;

    /** Also cleans up after a failed start. */
    void close() throws Exception;

    /** Alternates the jobs, so that the JIT compiles for all of them, until both limits are reached. */
    default void alternateJobs(int leastRounds, Duration leastTime, Duration roundTime) throws Exception {
        long started = System.nanoTime();
        for (int round = 0; round < leastRounds || System.nanoTime() - started < leastTime.toNanos(); round++) {
            for (Job job : jobs()) {
                System.out.printf("warm-up, %s, %s: %s%n", name(), job.label, Results.describe(run(job, roundTime)));
            }
        }
    }
}
