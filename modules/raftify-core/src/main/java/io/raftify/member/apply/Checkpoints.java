package io.raftify.member.apply;

import io.raftify.internal.DataLayout;
import io.raftify.internal.FormatFeature;
import io.raftify.member.common.FailStop;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.ReplicaTables;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.AddressSpaceException;
import io.raftify.storage.table.BlockFile;
import io.raftify.storage.table.DamagedTablesException;
import io.raftify.storage.table.MemberTables;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the tables to the member: makes checkpoints due, and holds commands back while the overlay is full. */
public final class Checkpoints implements ReplicaTables, MemberTables.Owner, DiskRoom.Tables {

    private static final Logger log = LoggerFactory.getLogger(Checkpoints.class);

    private static final long MIN_BYTES = 256 << 10;
    private static final long DEFAULT_BYTES = 64 << 20;
    private static final int HEAP_SHARE = 16;

    /** The overlays reach four times the checkpoint size, and are written twice: to a snapshot, and to the block file. */
    private static final int DISK_SHARE = 16;

    /** Between the checkpoints that return the space of deleted data, plus a second for so many bytes of heap state. */
    private static final long RECLAIM_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RECLAIM_BYTES_PER_SECOND = 8 << 20;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Three eighths of the heap. While checkpoints work, the overlays stay below five of the largest checkpoints. */
    private static final long MAX_OVERLAY_BYTES = 6 * (Runtime.getRuntime().maxMemory() / HEAP_SHARE);

    private static final long MAX_OVERLAY_BYTES_WITH_RESERVE =
            Runtime.getRuntime().maxMemory() / 2;

    private final String self;
    private final FormatLevel format;
    private final BooleanSupplier canSnapshot;
    private final FailStop failStop;
    private final DiskRoom room;
    private final long leastDueBytes;
    private final boolean hasDisk;
    private final MemberTables tables;

    private final Path snapshotDirectory;

    private volatile long heapStateBytes;
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile long storedAt = System.nanoTime();

    /** The size of the stored rows when they ran out of space; negative while they have some. Of the merging thread. */
    private volatile long storedWhenFull = -1;

    /** The size of the overlay when a permission to use the reserve first met an obstacle. Guarded by this, like the sequence. */
    private long overlayWhenBlocked;

    private long blockedSequence;
    private boolean pausing;
    private volatile boolean stalled;
    private volatile boolean warnedOfHeap;
    private volatile boolean warnedOfLimit;
    private volatile long progressAt;
    private volatile long failedAt;
    private volatile long handOverAt = System.nanoTime() - HAND_OVER_NANOS;
    private volatile @Nullable String snapshotFailure;

    Checkpoints(
            RaftNodeSettings settings,
            SnapshotDirectory snapshots,
            FormatLevel format,
            BooleanSupplier canSnapshot,
            FailStop failStop,
            DiskRoom room) {
        this.self = settings.nodeId();
        this.format = format;
        this.canSnapshot = canSnapshot;
        this.failStop = failStop;
        this.room = room;
        this.leastDueBytes = dueBytes(settings.snapshotBytes());
        this.hasDisk = !snapshots.temporary();
        Path parent = Objects.requireNonNullElse(settings.dataDir(), snapshots.path());
        this.tables = new MemberTables(
                parent.resolve(DataLayout.TABLES).toAbsolutePath().normalize(), hasDisk, leastDueBytes, this);
        this.snapshotDirectory = snapshots.path();
        room.attach(this);
    }

    /** The overlay size that makes a checkpoint due, given the setting for the log; that may be 0. */
    static long dueBytes(long snapshotBytes) {
        long wanted = snapshotBytes > 0 ? snapshotBytes : DEFAULT_BYTES;
        return Math.max(MIN_BYTES, Math.min(wanted, Runtime.getRuntime().maxMemory() / HEAP_SHARE));
    }

    public static StoredSnapshot withTables(StoredSnapshot content, StateTables tables) {
        return new StoredSnapshot() {
            @Override
            public InputStream open() throws IOException {
                return content.open();
            }

            @Override
            public StateTables tables() {
                return tables;
            }
        };
    }

    public MemberTables tables() {
        return tables;
    }

    void snapshotFailed(String failure) {
        failedAt = System.nanoTime();
        snapshotFailure = failure;
    }

    /** A snapshot was written or restored. Each checkpoint writes its heap state again, so a large one makes them rarer. */
    void snapshotStored(long heapStateBytes) {
        snapshotFailure = null;
        warnedOfLimit = false;
        storedAt = System.nanoTime();
        this.heapStateBytes = heapStateBytes;
        sizeCheckpoints();
        if (!tables.isOnDisk() && storedBytes() > dueBytes(0) && !warnedOfHeap) {
            warnedOfHeap = true;
            log.warn(
                    "Member {} keeps {} MiB of stored maps and idempotency keys in the heap, and writes all of it with every snapshot."
                            + " Keeping them on disk needs a store other than 'memory', and io.raftify:raftify-lmdb with its native library.",
                    self,
                    storedBytes() >> 20);
        }
    }

    /** Rows that do not fit the disk could neither be stored nor be deleted again, so checkpoints shrink with the free space. */
    private void sizeCheckpoints() {
        long fitting = tables.isOnDisk() ? Math.max(MIN_BYTES, freeBytes / DISK_SHARE) : Long.MAX_VALUE;
        tables.checkpointBytes(Math.min(fitting, dueBytes(Math.max(leastDueBytes, heapStateBytes))));
    }

    @Override
    public long measured(long free) {
        long size = heapStateBytes;
        try {
            boolean matters = size > MIN_BYTES
                    && space().fileBytes() > size
                    && free - size < DISK_SHARE * dueBytes(Math.max(leastDueBytes, size));
            freeBytes = matters ? free - Math.max(0, 2 * size - Math.max(size, snapshotBytes())) : free;
        } catch (IOException | UncheckedIOException beingReplaced) {
            log.debug("Member {} cannot measure its snapshots, and keeps the last figure", self, beingReplaced);
        }
        sizeCheckpoints();
        return freeBytes;
    }

    /** Includes the part of a snapshot that is being written. */
    private long snapshotBytes() throws IOException {
        try (Stream<Path> files = Files.find(snapshotDirectory, 2, (file, attributes) -> attributes.isRegularFile())) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    @Override
    public BlockFile.Space space() {
        return tables.space();
    }

    @Override
    public boolean holdsOldFile() {
        return tables.compactor().holdsOldFile();
    }

    /** A snapshot during a merge would write that merge's delta again. */
    boolean postponesSnapshots() {
        return tables.isMerging() && tables.mergeBlocked() == null;
    }

    @Override
    public boolean isUsed() {
        return tables.isUsed();
    }

    @Override
    public boolean isCheckpointDue() {
        return tables.isCheckpointDue();
    }

    boolean wantsSnapshot() {
        return (isCheckpointDue() || mayReturnSpace())
                && (snapshotFailure == null || System.nanoTime() - failedAt > RETRY_NANOS);
    }

    /** Deleted data keeps its space until the next snapshot, and on a full disk no further commands make one due. */
    private boolean mayReturnSpace() {
        long pause = RECLAIM_NANOS * (1 + heapStateBytes / RECLAIM_BYTES_PER_SECOND);
        return room.isLow()
                && (space().fileBytes() > heapStateBytes || room.reserve().isOpen())
                && !postponesSnapshots()
                && System.nanoTime() - storedAt > pause;
    }

    private boolean isFull() {
        return tables.isFull() && canSnapshot.getAsBoolean();
    }

    @Override
    public boolean mustPause() {
        if (!isFull()) {
            if (pausing) {
                pausing = false;
                stalled = false;
            }
            return false;
        }
        long now = System.nanoTime();
        if (!pausing) {
            pausing = true;
            progressAt = now;
        }
        stalled = now - progressAt > STALL_NANOS;
        // Without progress, committed entries are applied up to the limit so that queries continue, and new commands
        // are rejected instead.
        return obstacle() == null && failStop.refusal() == null;
    }

    /**
     * Whether no further command may be applied until a checkpoint succeeds. The limit does not shrink with the free disk space, because a
     * member with a full disk must still reach the command that clears a map. For the same reason, the open reserve raises it.
     */
    boolean isAtLimit() {
        long overlay = tables.overlayBytes();
        return overlay > MAX_OVERLAY_BYTES
                && (overlay > MAX_OVERLAY_BYTES_WITH_RESERVE || !room.reserve().isOpen())
                && isFull();
    }

    /** Logs once until the next checkpoint succeeds. Call between entries. */
    void warnOfLimit() {
        String obstacle = obstacle();
        if (obstacle != null && !warnedOfLimit) {
            warnedOfLimit = true;
            log.warn(
                    "Member {} applies no more commands, because it cannot write its changed rows to disk ({}). Those rows take"
                            + " {} MiB of its heap. It continues by itself once you have removed that cause",
                    self,
                    obstacle,
                    tables.overlayBytes() >> 20);
        }
    }

    private @Nullable String obstacle() {
        String blocked = tables.mergeBlocked();
        return blocked != null ? blocked : stalled ? "the disk does not respond" : snapshotFailure;
    }

    /** Why this member takes no commands, as a clause; null if it does. */
    public @Nullable String refusal() {
        String obstacle = obstacle();
        return obstacle != null && isFull()
                ? "member " + self + " cannot write its changed rows to disk (" + obstacle + ")"
                : null;
    }

    /** Whether the open reserve overrides a {@link #refusal}: clearing a map drops its overlay, and may be the only remedy. */
    public synchronized boolean hasSpaceInOverlay() {
        DiskReserve reserve = room.reserve();
        if (!reserve.isOpen() || room.refusal() == null || isAtLimit()) {
            return false;
        }
        if (blockedSequence != reserve.sequence()) {
            blockedSequence = reserve.sequence();
            overlayWhenBlocked = tables.overlayBytes();
        }
        return tables.overlayBytes() <= overlayWhenBlocked + room.tolerance();
    }

    /** Whether another member should lead. True only at intervals, because the others may have the same problem. For one thread. */
    public boolean isHandOverDue() {
        long now = System.nanoTime();
        if (refusal() == null || now - handOverAt < HAND_OVER_NANOS) {
            return false;
        }
        handOverAt = now;
        return true;
    }

    @Override
    public boolean acceptsCommands() {
        return refusal() == null || hasSpaceInOverlay();
    }

    @Override
    public long storedBytes() {
        return tables.storedBytes();
    }

    @Override
    public @Nullable String heapWarning() {
        String obstacle = tables.obstacle();
        if (obstacle == null && !(warnedOfHeap && hasDisk)) {
            return null;
        }
        return "Stored maps and idempotency keys stay in the heap. "
                + Objects.requireNonNullElse(obstacle, "Add the dependency io.raftify:raftify-lmdb.")
                + " Then restart, and check with 'raftify keys' whether the key budget was reduced to fit the heap.";
    }

    @Override
    public InputStream export(Path state) throws IOException {
        return tables.export(state);
    }

    @Override
    public void checkRoomToLoad(long bytes) throws IOException {
        if (tables.isOnDisk()) {
            room.checkForTables(bytes + bytes / 4);
        }
    }

    @Override
    public boolean isDurable() {
        return FormatFeature.TABLES_ON_DISK.isOn(format.current());
    }

    /** Snapshots and loads call this as they write, so it also shows their progress. */
    @Override
    public void check() throws IOException {
        room.checkForSnapshot();
        progressAt = System.nanoTime();
    }

    @Override
    public void checkLoad() throws IOException {
        room.checkForLoad();
        progressAt = System.nanoTime();
    }

    @Override
    public void checkMerge() throws IOException {
        if (room.tablesMayGrow(space().freeBytes())) {
            storedWhenFull = -1;
        } else if (storedWhenFull < 0) {
            storedWhenFull = storedBytes();
        }
        room.checkForDeletion();
        progressAt = System.nanoTime();
    }

    @Override
    public void checkGrowth() throws IOException {
        if (storedWhenFull >= 0 && storedBytes() > storedWhenFull + room.tolerance()) {
            throw room.tooLittle();
        }
    }

    @Override
    public Thread newThread(Runnable merge) {
        return MemberThreads.factory(self + "-merge").newThread(merge);
    }

    @Override
    public void failed(IOException cause) {
        failStop.fail(explain(cause));
        log.error("Member {} cannot use its tables", self, cause);
    }

    private static String explain(IOException cause) {
        if (cause instanceof DamagedTablesException) {
            return cause.getMessage() + " Check the disk. Unless this member repairs itself, run 'raftify repair'."
                    + " If no other member has the data, stop it, and 'raftify dump' prints the intact rows.";
        }
        String addressSpace = AddressSpaceException.messageIn(cause);
        return addressSpace != null
                ? "The tables cannot be used. " + addressSpace
                : "The tables cannot be used (" + cause
                        + "). Check the disk and its free space, then restart this member.";
    }
}
