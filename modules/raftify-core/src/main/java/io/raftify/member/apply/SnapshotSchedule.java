package io.raftify.member.apply;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides when a snapshot is due: when the log since the last one has become as large as that one was (Raft thesis, section
 * 5.1), so that the cost of snapshots follows what is written and not what there is; and earlier if the disk has no room for
 * that. With an interval, one is due also when the last one is that old. Entries are counted on the apply thread; any thread
 * may ask.
 */
public final class SnapshotSchedule {

    /** Applying an entry at a start takes about as long as restoring so many bytes of a snapshot, however small it is. */
    private static final long LEAST_COST_OF_AN_ENTRY = 256;

    /** Below this, a snapshot frees too little to be worth it, however little room there is. */
    private static final long LEAST_GAIN = 1 << 20;

    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A postponed snapshot is due once the log since the last one is this large, and twice as large as that snapshot. */
    private static final long RETAINED_BYTES = 64 << 20;

    /** What the disk has to say. */
    interface Room {

        /** Bytes that log and snapshots may still take together; {@link Long#MAX_VALUE} if there is no limit. */
        long left();

        /** Whether commands are refused for want of room while the log holds some that a snapshot would free. */
        boolean isTakenByLog();
    }

    /** How much had been applied at one moment. */
    public record Position(long index, long bytes) {}

    private record Snapshot(Position upTo, long size, long writtenAt) {

        Snapshot(Position upTo, long size) {
            this(upTo, size, System.nanoTime());
        }
    }

    private final int leastEntries;
    private final long leastBytes;
    private final long intervalNanos;
    private final Room room;
    private final AtomicLong stored = new AtomicLong();
    private volatile Position applied = new Position(0, 0);
    private volatile Snapshot last = new Snapshot(applied, 0);
    private volatile long notBefore = System.nanoTime();
    private volatile boolean postponed;

    /**
     * @param leastEntries applied since the last snapshot that make one due; 0 if their number does not
     * @param leastBytes the same, in bytes
     * @param interval since the last snapshot that makes one due if anything was applied; zero if time does not
     */
    SnapshotSchedule(int leastEntries, long leastBytes, Duration interval, Room room) {
        this.leastEntries = leastEntries;
        this.leastBytes = leastBytes;
        this.intervalNanos = TimeUnit.NANOSECONDS.convert(interval);
        this.room = room;
    }

    void applied(long index, long bytes) {
        applied = new Position(index, applied.bytes + bytes);
    }

    public Position position() {
        return applied;
    }

    /** A snapshot up to there is on the disk, which ends the pause after a failure. */
    void written(Position upTo, long size) {
        last = new Snapshot(upTo, size);
        stored.incrementAndGet();
        endPause();
    }

    /** The cause of the last failure is gone. */
    void endPause() {
        notBefore = System.nanoTime();
    }

    /** How many snapshots were written or restored since the start. */
    long storedSnapshots() {
        return stored.get();
    }

    /** The size of the last one; 0 if there is none. */
    long lastSize() {
        return last.size;
    }

    /** A snapshot took the place of all that had been applied. */
    void restored(long index, long size) {
        applied = new Position(index, applied.bytes);
        written(applied, size);
    }

    /** See {@link io.raftify.member.peers.LogRetention}. A shortage of disk space overrides it. */
    public void postpone(boolean postpone) {
        postponed = postpone;
    }

    /** Whether the log since that position is within the limit for a peer that catches up. */
    public boolean isWorthRetaining(Position since) {
        Position now = applied;
        long cost = Math.max(now.bytes - since.bytes, (now.index - since.index) * LEAST_COST_OF_AN_ENTRY);
        return cost < Math.max(RETAINED_BYTES, 2 * last.size);
    }

    void failed() {
        notBefore = System.nanoTime() + PAUSE_AFTER_FAILURE_NANOS;
    }

    boolean isDue() {
        if (System.nanoTime() - notBefore < 0) {
            return false;
        }
        Snapshot before = last;
        Position now = applied;
        long entries = now.index - before.upTo.index;
        long bytes = now.bytes - before.upTo.bytes;
        boolean enough = leastEntries > 0 && entries >= leastEntries || leastBytes > 0 && bytes >= leastBytes;
        boolean asLarge = Math.max(bytes, entries * LEAST_COST_OF_AN_ENTRY) >= before.size;
        boolean old = intervalNanos > 0 && entries > 0 && System.nanoTime() - before.writtenAt >= intervalNanos;
        boolean retained = postponed && isWorthRetaining(before.upTo);
        return (!retained && ((enough && asLarge) || old)) || fillsTheDisk(bytes, before.size) || room.isTakenByLog();
    }

    /**
     * The next snapshot is written beside the last one, and may be larger by all that was logged since; meanwhile the log grows,
     * and the one after it needs its room as well.
     */
    private boolean fillsTheDisk(long bytes, long size) {
        return bytes >= Math.max(LEAST_GAIN, size / 8) && 3 * bytes >= room.left() - size;
    }
}
