package io.raftify.benchmarks.process;

import io.raftify.benchmarks.contender.Cell;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;

/** What a process of members is told, over its standard input. */
public sealed interface Request extends Serializable {

    /** Starts the members of the process; answered with null. */
    record Start() implements Request {}

    /** Answered with the index of the member of this process that leads, or -1. */
    record Leading() implements Request {}

    /** Measures on these members at once; answered with the {@code Measurement} of the first. */
    record Measure(List<Integer> members, Cell cell, Duration warmUp, Duration time) implements Request {}

    /** Writes and reads for this long, one call of each kind at a time; answered with the longest call, in nanoseconds. */
    record LongestCall(Duration time, boolean leases) implements Request {}

    /** Answered with the processor time this process has taken so far, in nanoseconds. */
    record Cpu() implements Request {}
}
