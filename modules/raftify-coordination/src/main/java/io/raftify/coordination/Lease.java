package io.raftify.coordination;

import java.time.Duration;

/**
 * A held lock, renewed automatically until it is closed or lost. Any thread may use it.
 *
 * <p>Leases are timed with {@link System#nanoTime()}, so neither a changed system clock nor a test's {@code TestTime}
 * affects them.
 *
 * <p>A holder keeps its lease through long queries, slow commands and overload, because renewals do not compete with other commands.
 * Load can still delay the next holder.
 *
 * <p>Three stalls can cost the lease if they last for about half of its {@code ttl}. The holder's process can be paused. A long query
 * or command can block a leader that has just been elected. Finally, no majority may store new entries, as with stalled disks, a
 * saturated network, or followers that need a snapshot.
 */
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

    /**
     * Gives the lock up once it has been held for the given time, counted from its acquisition. The lease is then lost, and the next
     * holder starts even if this one is still working. By default there is no limit; of several, the shortest applies.
     *
     * @throws IllegalArgumentException if the time is not positive
     * @since 0.1.0
     */
    void limitHoldTime(Duration maxHoldTime);

    /**
     * Registers a callback that runs once if the lease is lost, or already was, and never after a successful {@link #close()}. It starts
     * about 100 ms after {@link #valid()} has become false, on a pool of 16 threads that only runs such callbacks. The next holder may
     * have started by then. Exceptions are logged.
     *
     * @since 0.1.0
     */
    void onLost(Runnable callback);

    /** Releases the lock. Idempotent, and never throws: a release that fails is retried in the background. */
    @Override
    void close();
}
