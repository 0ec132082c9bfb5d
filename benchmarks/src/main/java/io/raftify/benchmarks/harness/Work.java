package io.raftify.benchmarks.harness;

import java.io.Serializable;
import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;

/** The bytes that a process has allocated on its heap, and its CPU time in microseconds. */
public record Work(double bytes, double micros) implements Serializable {

    /** Includes the threads that have ended. */
    public static Work ofThisProcess() throws JMException {
        long bytes = (Long) ManagementFactory.getPlatformMBeanServer()
                .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
        long nanos =
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
        return new Work(bytes, nanos / 1e3);
    }

    public Work perCallSince(Work before, long calls) {
        return new Work((bytes - before.bytes) / calls, (micros - before.micros) / calls);
    }
}
