package io.raftify.coordination;

import org.springframework.integration.support.locks.DistributedLock;

/** A Spring Integration lock with a fencing token. It is reentrant and belongs to the thread that locked it. */
public interface FencedLock extends DistributedLock {

    /**
     * Returns the {@linkplain Lease#token() fencing token} of the current thread.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    long token();

    /** Whether the current thread has locked it and its lease is still {@linkplain Lease#valid() valid}. */
    boolean valid();
}
