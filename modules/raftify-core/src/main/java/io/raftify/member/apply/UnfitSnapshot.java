package io.raftify.member.apply;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Warns while a snapshot does not fit the disk, whether it is this member's or the leader's. Retries it once the space is there. */
public final class UnfitSnapshot {

    /** A snapshot that is still wanted is tried again within a minute. */
    private static final long FORGOTTEN_AFTER_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final String self;
    private final Supplier<SnapshotSpace> space;
    private final LongSupplier refusals;
    private final SnapshotSchedule schedule;
    private volatile @Nullable String warning;

    /** Used by the thread that looks, like the fields below. */
    private long seenRefusals;

    private long seenSnapshots;
    private long refusedAt;

    /** The free space that the warning asks for; 0 without a warning. */
    private long needed;

    /** The free space at the last retry, if no snapshot has followed; otherwise 0. */
    private long provided;

    /** @param refusals how often a snapshot has lacked space */
    UnfitSnapshot(String self, Supplier<SnapshotSpace> space, LongSupplier refusals, SnapshotSchedule schedule) {
        this.self = self;
        this.space = space;
        this.refusals = refusals;
        this.schedule = schedule;
    }

    /** To be called several times a second, by one thread. May block while the disk hangs. */
    public void look() {
        long refused = refusals.getAsLong();
        long stored = schedule.storedSnapshots();
        if (stored != seenSnapshots || System.nanoTime() - refusedAt > FORGOTTEN_AFTER_NANOS) {
            needed = 0;
            provided = 0;
        }
        boolean refusedAgain = refused != seenRefusals && stored == seenSnapshots;
        seenRefusals = refused;
        seenSnapshots = stored;
        if (refusedAgain) {
            refusedAt = System.nanoTime();
        }
        warning = refusedAgain || needed > 0 ? judge(space.get()) : null;
    }

    private @Nullable String judge(SnapshotSpace now) {
        // The estimate is too low if the state has grown by more than this member's log. Only an attempt shows that.
        needed = Math.max(now.needed(), 2 * provided);
        if (now.free() >= needed) {
            provided = now.free();
            needed = 0;
            // During the pause after a failure, further entries would take the space again.
            schedule.endPause();
            return null;
        }
        String need = needed > now.needed()
                ? "more than " + (provided >> 20) + " MiB of free space, so provide " + SnapshotSpace.roundedUp(needed)
                        + " MiB"
                : "up to " + SnapshotSpace.roundedUp(needed) + " MiB of free space";
        return "The next snapshot of " + self + " does not fit its disk, so its log cannot get shorter. It needs "
                + need
                + ". It has " + (Math.max(0, now.free()) >> 20) + " MiB. Free or add space (docs/full-disk.md)."
                + " The member then continues without a restart.";
    }

    /** Null unless a snapshot has lacked space, and none has been stored since. */
    public @Nullable String warning() {
        return warning;
    }
}
