package io.raftify.replication.analysis;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Reads the part of a stack trace that is the same on all members. */
@NullMarked
final class StackTraces {

    private StackTraces() {}

    /** The trace of a constant ends at its class initializer, because the frames below depend on where each JVM has first used the class. */
    static StackTraceElement[] of(Throwable thrown) {
        StackTraceElement[] trace = thrown.getStackTrace();
        for (int i = 0; i < trace.length; i++) {
            if (trace[i].getMethodName().equals("<clinit>")) {
                return Arrays.copyOf(trace, i + 1);
            }
        }
        return trace;
    }
}
