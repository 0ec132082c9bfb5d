package io.raftify.coordination;

import java.time.Duration;
import org.springframework.integration.support.locks.DistributedLock;

/**
 * A Spring Integration lock with a fencing token. It is reentrant and belongs to the thread that locked it.
 *
 * <p>If the waiting thread is interrupted, {@code lock} keeps its place in the queue, and {@code tryLock} without a time
 * returns false. {@code lockInterruptibly} and {@code tryLock} with a time throw {@code InterruptedException}.
 */
public interface FencedLock extends DistributedLock {

    /**
     * Returns the {@linkplain Lease#token() fencing token} of the current thread.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    long token();

    /** Whether the current thread has locked it and its lease is still {@linkplain Lease#valid() valid}. */
    boolean valid();

    /**
     * {@linkplain Lease#limitHoldTime Limits the time} for which the current thread holds the lock this time.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     * @since 0.1.0
     */
    void limitHoldTime(Duration maxHoldTime);

    /**
     * {@linkplain Lease#onLost Registers a callback} for the current thread's lease, until the lock is finally unlocked.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     * @since 0.1.0
     */
    void onLost(Runnable callback);
}
