package io.raftify.coordination;

/** A held lock, renewed automatically until it is closed or lost. Any thread may use it. */
public interface Lease extends AutoCloseable {

    /**
     * The fencing token, which is greater than that of every earlier holder. A process can pause right after {@link #valid()}, so the
     * protected resource must reject a token lower than one it has seen.
     */
    long token();

    /**
     * Whether the lock is still held; needs no I/O. If renewals fail, this becomes false before the cluster passes the lock on, and
     * then stays false.
     */
    boolean valid();

    /** Releases the lock. Idempotent, and never throws: a release that fails is retried in the background. */
    @Override
    void close();
}
