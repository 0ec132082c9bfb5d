package io.raftify.replication.journal;

import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * A singleton bean that stores the entries of one {@link Journal} outside the cluster. Every member needs it, and a client does not. The
 * leader calls it through its proxy, on one thread at a time, and retries after an exception. For a SQL database, extend
 * {@link JdbcJournalReceiver}. Any member calls {@link #position} too, on another thread, while the journal has no entry and to resume a paused
 * cluster.
 *
 * <p>Only {@link #position} and {@link #store} may do I/O. The other methods must always return the same value.
 *
 * @since 0.1.0
 */
@NullMarked
public interface JournalReceiver<E> {

    /** The journal's bean, as it was injected. */
    Journal<E> journal();

    /** Reads the last position that {@link #store} has committed; {@link Position#START} before the first. It must not come from a cache. */
    Position position() throws Exception;

    /**
     * Stores the entries and {@code batch.to()} in one transaction. If the stored position is no longer {@code batch.from()}, it must throw and
     * change nothing, because a former leader can send a batch late. A batch is never empty.
     *
     * <p>After a failure, the leader halves the batch, down to one command, until one succeeds.
     */
    void store(Batch<E> batch) throws Exception;

    /**
     * How long an entry stays on the members' disks after the receiver has stored it, so that a restored receiver can catch up. The range is
     * zero to 1,000 years, and the default is one hour.
     *
     * <p>An entry can stay up to 1/64 of that time longer.
     *
     * <p>Only sent entries are removed. So to free a full disk, first repair the database. Then deploy a lower value, run
     * {@code raftify reserve NAME.sent}, and end the backoff with {@code raftify timers retry --task NAME.send --all-failed}.
     */
    default Duration keep() {
        return Duration.ofHours(1);
    }

    /**
     * With about this many unsent entries, the commands that add are rejected. The range is 1,000 to 100 million, and the default is 20
     * million.
     */
    default long maxUnsent() {
        return 20_000_000;
    }

    /** How long storing one batch may take. The range is one second to one day, and the default is 30 seconds. */
    default Duration timeout() {
        return Duration.ofSeconds(30);
    }
}
