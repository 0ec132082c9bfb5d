package io.raftify.node;

import java.time.Instant;
import java.time.InstantSource;

/**
 * Cluster time for queries and other code outside of commands. Compare deadlines that a command computed from {@link
 * io.raftify.annotation.CommandContext#time()} with this clock, not with the system's. Available as a bean.
 *
 * <p>After a restart of all members, the first two may disagree about the time. Cluster time then continues from the
 * last log entry, or from the slower clock if that is later. It jumps forward once a majority of correct clocks is up.
 *
 * <p>A client takes the time that a member last reported, and adds the time that has passed since. That works while no member is reachable,
 * and never goes backward. The first call waits up to {@code raftify.client.timeout} for a report, and otherwise throws
 * {@code ReadUnavailableException}.
 *
 * <p>An entity can read the time from a static field, in which a bean's constructor stores this clock. Such a field
 * serves one member per JVM, so it does not work in a test cluster. After a Spring test, reset it for plain unit tests.
 *
 * <p>Time in the log cannot go back, not even through {@code raftify recover}. If it is ahead of the clocks, it runs 1% slow until
 * they have caught up. A lead of one hour takes 100 hours to disappear, during which ten minutes last six seconds longer.
 *
 * <p>A member logs a warning when its own clock is off by more than a second.
 */
public interface ClusterClock extends InstantSource {

    /**
     * This member's estimate, as described at {@link RaftNode#clusterTime()}. Inside a command it is that command's time, which is
     * the same on every member.
     *
     * @throws ReadUnavailableException if the member is not running
     */
    @Override
    Instant instant();
}
