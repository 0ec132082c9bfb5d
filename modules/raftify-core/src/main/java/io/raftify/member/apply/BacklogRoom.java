package io.raftify.member.apply;

import io.raftify.member.consensus.ReplicaBacklog;
import java.util.concurrent.TimeUnit;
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
    static final long LEAST_LIMIT = 8 << 20;

    private static final long LOGGED_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String self;
    private final Supplier<SnapshotSpace> space;
    private final LongSupplier delivered;
    private volatile SnapshotSpace measured = SnapshotSpace.UNKNOWN;

    /** Guarded by this. */
    private long loggedAt = System.nanoTime() - 2 * LOGGED_EVERY_NANOS;

    BacklogRoom(String self, Supplier<SnapshotSpace> space, LongSupplier delivered) {
        this.self = self;
        this.space = space;
        this.delivered = delivered;
    }

    /** Measures; to be called several times a second. May block while the disk hangs. */
    public void look() {
        measured = space.get();
    }

    @Override
    public long limit() {
        return measured.isShort() ? LEAST_LIMIT : NO_LIMIT;
    }

    @Override
    public long deliveredIndex() {
        return delivered.getAsLong();
    }

    @Override
    public synchronized void heldBack() {
        long now = System.nanoTime();
        if (now - loggedAt > LOGGED_EVERY_NANOS) {
            loggedAt = now;
            log.warn(
                    "Member {} stores further commands only as fast as it applies them, because it is behind and {}. Commands wait"
                            + " if the majority needs this member. It continues by itself; more disk space avoids the wait"
                            + " (docs/production.md#disk)",
                    self,
                    measured.shortage());
        }
    }
}
