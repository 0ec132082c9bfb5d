package io.raftify.benchmarks.harness;

import io.raftify.benchmarks.contender.Measurement;
import java.time.Duration;
import java.util.stream.Stream;

/** A loaded cluster whose writes can be measured. */
public interface Target {

    String name();

    /** Reaches the steady state of a workload before it is measured for the given time. */
    default void prepare(Workload workload, Duration time) throws Exception {}

    Measurement measure(Workload workload, Duration time) throws Exception;

    /** Processor time that the cluster's processes have used. */
    Duration cpu();

    static Duration cpuOf(Stream<Process> processes) {
        return processes
                .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }
}
