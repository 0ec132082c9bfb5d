package io.raftify.benchmarks.peers;

import io.raftify.benchmarks.contender.Measurement;
import java.time.Duration;
import java.util.List;

/** A system in {@link PeerBenchmark}: three servers on loopback that hold counters. */
interface Peer {

    String name();

    /** Returns once the counters exist. */
    void start() throws Exception;

    default List<Job> jobs() {
        return Job.commonAnd();
    }

    Measurement run(Job job, Duration time) throws Exception;

    /** The sum of all counters. */
    long total() throws Exception;

    /** Processor time that the servers have used. */
    Duration cpu();

    /** Also cleans up after a failed start. */
    void close() throws Exception;
}
