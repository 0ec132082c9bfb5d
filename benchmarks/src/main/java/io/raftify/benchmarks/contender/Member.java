package io.raftify.benchmarks.contender;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** One of three members, in the JVM of whoever calls. */
public interface Member extends AutoCloseable {

    /** Begins to take part; may return before there is a leader. */
    void start() throws Exception;

    boolean leading();

    /** A write, through log and majority; ends when this caller has the state machine's answer. */
    CompletableFuture<?> write(byte[] value) throws Exception;

    /** A linearizable read on this member. */
    CompletableFuture<?> read() throws Exception;

    /** A read that the leader may confirm by its lease. */
    default CompletableFuture<?> leaseRead() {
        throw new UnsupportedOperationException("it has no lease read");
    }

    /** What this member knows now. */
    CompletableFuture<?> localRead() throws Exception;

    /** Acquires and releases a lock, blocking the calling thread. */
    default CompletableFuture<?> lockAndUnlock(String name) throws Exception {
        throw new UnsupportedOperationException("it has no lock");
    }

    /** Makes the callers, if a call keeps its thread until the answer is there, so that each one in flight needs one; null if not. */
    default @Nullable ThreadFactory callers() {
        return null;
    }

    /** Measures one cell. */
    default Measurement measure(Cell cell, Duration warmUp, Duration time) throws Exception {
        return new LoadLoop(this, cell, warmUp, time).run();
    }

    @Override
    void close() throws Exception;
}
