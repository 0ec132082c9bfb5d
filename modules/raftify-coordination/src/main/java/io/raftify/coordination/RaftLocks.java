package io.raftify.coordination;

import io.raftify.node.RaftException;
import java.time.Duration;
import java.util.Optional;

/** Fair, cluster-wide locks with leases and fencing tokens. Not reentrant. Available as a bean; thread-safe. */
public interface RaftLocks {

    /**
     * Acquires a lock. Callers get it in the order in which their requests reach the log. Do not call this from a command or query.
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
