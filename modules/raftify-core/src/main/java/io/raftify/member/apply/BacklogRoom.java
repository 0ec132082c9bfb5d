package io.raftify.member.apply;

import io.raftify.member.consensus.ReplicaBacklog;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the backlog of a member whose disk is short. Only a snapshot shortens the log, so entries that wait to be applied must leave room
 * for one. With an ample disk, a member stores whatever its leader sends.
 */
public final class BacklogRoom implements ReplicaBacklog {

    private static final Logger log = LoggerFactory.getLogger(BacklogRoom.class);

    /** A member that keeps up stays below this. */
    private static final long LEAST_LIMIT = 8 << 20;

    private static final long LOGGED_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String self;
    private final Supplier<SnapshotSpace> space;
    private final LongSupplier delivered;
    private final long recentNanos;
    private final AtomicBoolean refused = new AtomicBoolean();
    private volatile long heldBackUntil = System.nanoTime();
    private volatile SnapshotSpace measured = SnapshotSpace.UNKNOWN;

    /** Used by the thread that looks. */
    private long loggedAt = System.nanoTime() - 2 * LOGGED_EVERY_NANOS;

    /** @param electionTimeout a leader repeats a refused request at least twice within this time */
    BacklogRoom(String self, Supplier<SnapshotSpace> space, LongSupplier delivered, Duration electionTimeout) {
        this.recentNanos = electionTimeout.toNanos();
        this.self = self;
        this.space = space;
        this.delivered = delivered;
    }

    /** Measures; to be called several times a second, by one thread. May block while the disk hangs. */
    public void look() {
        SnapshotSpace last = measured;
        if (refused.getAndSet(false) && last.isShort() && System.nanoTime() - loggedAt > LOGGED_EVERY_NANOS) {
            loggedAt = System.nanoTime();
            log.warn(
                    "Member {} stores no further commands while it has more than {} MiB of them left to apply, because {}. Commands"
                            + " wait if the majority needs this member. It continues by itself; more disk space avoids the wait"
                            + " (docs/production.md#disk)",
                    self,
                    limitIfShort(last) >> 20,
                    last.shortage());
        }
        measured = space.get();
    }

    @Override
    public long limit() {
        SnapshotSpace now = measured;
        return now.isShort() ? limitIfShort(now) : NO_LIMIT;
    }

    /**
     * With a large table file, a disk is often short although either kind of snapshot fits. With the least limit, a brief delay of this member
     * would then hold up commands. So the backlog may grow until it is as large as the spare space that remains.
     */
    private static long limitIfShort(SnapshotSpace space) {
        return Math.max(LEAST_LIMIT, space.spare());
    }

    @Override
    public long deliveredIndex() {
        return delivered.getAsLong();
    }

    /** Leaves the logging to {@link #look}, because blocked log output must not delay the answers to heartbeats. */
    @Override
    public void heldBack() {
        refused.set(true);
        heldBackUntil = System.nanoTime() + recentNanos;
    }

    /** Whether the member has just refused commands, and so would not store the entries of another leader either. Does not block. */
    public boolean isHeldBack() {
        return System.nanoTime() - heldBackUntil < 0;
    }
}
