package io.raftify.coordination;

import io.raftify.node.RaftException;
import java.time.Duration;
import java.util.Optional;

/**
 * Fair, cluster-wide locks with leases and fencing tokens. Not reentrant. Available as a bean; thread-safe.
 *
 * <p>A member has these internal limits:
 *
 * <ul>
 *   <li>It has 20,000 open requests for locks. Further calls throw {@code OverloadedException}.
 *   <li>It has 10,000 pending renewals and expiries, of at most 32 MB, and 256 batches of renewals from clients.
 *       Further ones are retried.
 *   <li>It queues 20,000 {@code onLost} callbacks. It drops further ones, and logs an error.
 *   <li>It gives a waiting client a lease of at most 30 s, and lengthens that lease when it grants the lock.
 * </ul>
 *
 * <p>A shutdown releases a lock whose grant has not reached its caller, or whose lease is being closed. A lease that is still open expires
 * instead, because its holder may be working.
 *
 * <p>To remove the module, first deploy a build that no longer uses it. Then replace the dependency with the beans
 * {@code new RetiredBean("raftifyLocks", "raftify.locks.")} and {@code new RetiredBean("raftifyValues",
 * "raftify.values.")}. They delete the module's data, so do not roll back. Before you add the module again, every
 * member must have written a snapshot without that data: run a command, then {@code raftify snapshot} on each.
 *
 * <p>In a client's {@code pom.xml}, list the client starter before this module. Otherwise Maven adds the Raft engine,
 * which a client does not need.
 *
 * <p>You can roll back the addition of the module until its first call succeeds. Enabling or disabling an adapter does not affect the
 * data.
 */
public interface RaftLocks {

    /**
     * Acquires a lock. Callers get it in the order in which their requests reach the log. Do not call this from a command or query.
     *
     * <p>During an election, a member's call lasts until the new leader answers, but at most four election timeouts
     * longer than the wait. During a shutdown, a waiting call fails once a third of
     * {@code spring.lifecycle.timeout-per-shutdown-phase} has passed, but a free lock can still be acquired. Leases are
     * renewed until all other beans are destroyed, and are then left to expire.
     *
     * <p>A waiter has a lease too, and goes to the end of the queue if it loses that lease. Each member or client puts
     * at most 32 of its callers into the queue of one lock, and its other callers wait in its own process, in order. A
     * thousand callers on one member therefore do not keep a caller on another waiting behind all of them.
     *
     * @param name at most 512 characters
     * @param ttl from one second to one day: how long the lock stays taken after this process stops renewing it
     * @param wait how long to wait for other holders, possibly zero. Without a quorum, the call takes at most about 400 ms
     *     more. A quorum that is slow to answer gets 2 s more, or {@code raftify.proposal.timeout} if the wait is zero. A client
     *     always gets 2 s more, or {@code raftify.client.timeout} if the wait is zero
     * @return the lease, which the caller must close; empty if the lock was not acquired in time
     * @throws RaftException if there is no quorum, a limit is reached, or the caller would have to wait during shutdown; the
     *     caller does not hold the lock then
     */
    Optional<Lease> acquire(String name, Duration ttl, Duration wait) throws InterruptedException;
}
