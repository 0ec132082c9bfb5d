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
     * @param ttl from one second to one day: how long the lock stays taken after this member stops renewing it
     * @param wait how long to wait for other holders, possibly zero. Joining and leaving the queue can each add up to
     *     {@code raftify.proposal.timeout}
     * @return the lease, which the caller must close; empty if the lock was not acquired in time
     * @throws RaftException if there is no quorum or a limit is reached; the caller does not hold the lock then
     */
    Optional<Lease> acquire(String name, Duration ttl, Duration wait) throws InterruptedException;
}
