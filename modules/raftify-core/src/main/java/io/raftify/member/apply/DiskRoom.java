package io.raftify.member.apply;

import io.raftify.member.consensus.Membership;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import io.raftify.storage.table.BlockFile;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses commands before the disk is full. A write that fails for want of space ends a member's part until it is restarted,
 * and what was under way has an unknown outcome; a command that is refused was surely not applied, and the next one is
 * taken as soon as there is room again.
 *
 * <p>A member that is short of room takes no commands and gives leadership to one that is not; when too few members have
 * room, the leader refuses commands for all. What is kept free is for what must be written all the same: terms and votes,
 * what was under way, and the first entry of a leader's term, without which nothing could be read. Below half of it
 * a follower takes no commands from the leader; below a quarter, no snapshot is written, neither an own one nor the leader's.
 * A follower that needs a seal before it may write a snapshot takes entries for longer, because the seal is among them.
 *
 * <p>When it gets short because of the log, a snapshot is due, and with it the log becomes shorter.
 *
 * <p>Free pages of the table file stand in for up to half of what is kept free; the log and snapshots need the rest. While the
 * {@link DiskReserve} is open, the commands that it admits may use all but the last part, and snapshots half of that part.
 *
 * <p>It is measured, not reserved: what others write between two looks can still fill it.
 */
public final class DiskRoom implements SnapshotSchedule.Room {

    private static final Logger log = LoggerFactory.getLogger(DiskRoom.class);

    /** Until the others have said, once a second, how they are: leadership must not go to one that is short itself. */
    private static final long PEERS_KNOWN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Too little room. */
    private record Shortage(String reason, boolean severe, long since) {}

    /** Network file systems may claim more than can be counted with. */
    private static final long ENDLESS = 1L << 50;

    private static final long WARNED_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Snapshots and compactions take space for a moment, so chosen commands wait this long before they are rejected. */
    private static final long USED_UP_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** What a snapshot writes between two checks. */
    private static final long LEAST_BYTES = 1 << 20;

    /** Holds the entries of some elections and seals, which are written even while commands are refused. */
    private static final long NEGLIGIBLE_LOG_BYTES = 64 << 10;

    private static final String WAY_OUT = "Free or add space, or let the commands that delete data run with"
            + " 'raftify reserve COMMAND...' (docs/full-disk.md)";

    /** The member's tables. Called by the thread that measures. */
    interface Tables {

        BlockFile.Space space();

        /** Whether a file that was compacted is about to be deleted. */
        boolean holdsOldFile();

        /** Returns what stays free beside the next snapshot, if rows could not be deleted without one; otherwise all that is free. */
        long measured(long free);
    }

    private final String self;
    private final DiskReserve diskReserve;
    private volatile @Nullable Tables tables;
    /** Null if the member has no disk. */
    private final @Nullable Path directory;

    /** Of the directory, found once: that reads the list of all mounts. Used by whoever measures. */
    private volatile @Nullable FileStore disk;

    private final MemberStore store;
    private final long reserve;
    private final Supplier<Membership> members;
    private final Supplier<List<String>> peersShortOfRoom;
    private volatile @Nullable Shortage shortage;
    private volatile @Nullable String warning;
    private volatile long left = Long.MAX_VALUE;

    /** Like {@link #left}, plus what the log can reuse within its own files. */
    private volatile long leftForLog = Long.MAX_VALUE;

    /** What the log may take while the reserve is open. */
    private volatile long leftInReserve = Long.MAX_VALUE;

    private volatile long reserveLeftAt = System.nanoTime();

    /** What is kept free, less the share of the table file's free pages. */
    private volatile long kept;

    /** What the log may take while a snapshot waits for a seal. */
    private volatile long leftForSeal;

    private volatile boolean awaitsSeal;
    private volatile boolean logRetained;

    /** Bytes of commands since the last look. */
    private final AtomicLong taken = new AtomicLong();

    private final AtomicLong refusedSnapshots = new AtomicLong();

    private volatile boolean takenByLog;

    private volatile boolean exhausted;

    /** Of the looks alone. */
    private long warnedAt = System.nanoTime() - 2 * WARNED_EVERY_NANOS;

    /** Whether the log says that there is too little room. */
    private boolean warned;

    /** @param peersShortOfRoom the other members that said so lately */
    DiskRoom(
            RaftNodeSettings settings,
            Supplier<Membership> members,
            MemberStore store,
            Supplier<List<String>> peersShortOfRoom) {
        this.self = settings.nodeId();
        this.directory = settings.dataDir();
        this.members = members;
        this.peersShortOfRoom = peersShortOfRoom;
        this.store = store;
        this.reserve = settings.minFreeSpace();
        this.kept = reserve;
        this.diskReserve = new DiskReserve(self);
    }

    void attach(Tables attached) {
        tables = attached;
    }

    public DiskReserve reserve() {
        return diskReserve;
    }

    /** Measures; to be called some times a second, by one thread. May block while the disk hangs. */
    public void look() {
        taken.set(0);
        long free = free();
        Tables attached = tables;
        BlockFile.Space table = attached == null ? BlockFile.Space.NONE : attached.space();
        long freePages = attached != null && attached.holdsOldFile() ? reserve : table.freeBytes();
        long needed = reserve - Math.min(freePages, reserve / 2);
        kept = needed;
        left = free - needed;
        exhausted = diskReserve.isOpen() && free < leastForSnapshots();
        // Snapshots cannot use the store's free pages, and without snapshots the log is never truncated.
        long forLog = free >= leastForSnapshots() && free < ENDLESS ? free + store.reusableBytes() : free;
        leftForLog = forLog - needed;
        leftInReserve = forLog - leastForChosenCommands();
        if (leftInReserve > 0) {
            reserveLeftAt = System.nanoTime();
        }
        // The snapshot keeps a quarter of the space between its own limit and the one for entries.
        long leastForEntries = diskReserve.isOpen() ? leastForChosenCommands() : needed / 2;
        leftForSeal = forLog - leastForSnapshots() - (leastForEntries - leastForSnapshots()) / 4;
        long missing = forLog < needed ? needed - free : 0;
        if (attached != null && free < ENDLESS) {
            long spare = attached.measured(free);
            if (table.fileBytes() > 0) {
                // Nor can the tables use those pages, and no row is deleted from their file without a snapshot.
                missing = Math.max(missing, reserve / 8 * 3 - freePages - free);
                missing = Math.max(missing, spare < free ? needed / 2 - spare : 0);
            }
        }
        Shortage before = shortage;
        if (missing == 0) {
            takenByLog = false;
            if (before != null) {
                shortage = null;
                if (warned) {
                    log.info(
                            "Member {} takes commands again: {} MiB are free for {}", self, mebibytes(free), directory);
                }
            }
            return;
        }
        String reason = "only " + mebibytes(free) + " MiB are free for " + directory + ", and "
                + mebibytes(free + missing + (1 << 20) - 1) + " MiB are to stay free";
        long now = System.nanoTime();
        warned &= before != null;
        // A disk that others keep nearly full has room and none by turns, as the log is cut and grows.
        if (!warned && now - warnedAt > WARNED_EVERY_NANOS) {
            warned = true;
            warnedAt = now;
            log.warn(
                    "Member {} takes no more commands: {}. It leaves leadership to others. Below half of that space, it"
                            + " stops storing entries and falls behind, so its queries fail. {}. Neither needs a restart;"
                            + " lowering raftify.storage.min-free-space does.",
                    self,
                    reason,
                    WAY_OUT);
        }
        long since = before == null ? now : before.since;
        shortage = new Shortage(reason, forLog < needed / 2, since);
        // Even a short log is worth a snapshot if that ends the shortage: no command would make it longer.
        long worthCompacting = forLog < needed ? Math.min(reserve / 8, needed - forLog) : reserve / 8;
        if (diskReserve.isOpen()) {
            // The next chosen command may be waiting for the little space that the log holds.
            worthCompacting = Math.min(worthCompacting, Math.max(0, leftInReserve) / 4);
        }
        takenByLog = free >= leastForSnapshots() && store.compactableBytes() > worthCompacting;
    }

    /**
     * Whether a command still fits before the next look, if its entry takes twice its size; it may use half of what is kept free.
     * On a small disk, commands alone could fill it between two looks.
     */
    public boolean fits(int bytes) {
        long before = leftForLog;
        return before > Long.MAX_VALUE / 2 || 2 * taken.addAndGet(bytes) <= before + kept / 2;
    }

    /** Like {@link #fits}, for a command that the open reserve admits. */
    public boolean fitsReserve(int bytes) {
        return 2 * taken.addAndGet(bytes) <= leftInReserve;
    }

    /** Why not even the commands that the reserve admits are taken, as a clause; null unless that has lasted. */
    public @Nullable String refusalOfReserve() {
        return leftInReserve <= 0 && System.nanoTime() - reserveLeftAt > USED_UP_AFTER_NANOS
                ? "the disk reserve of member " + self + " is used up. Free or add space (docs/full-disk.md)"
                : null;
    }

    /** Adds what an operator can do to the reason for a {@link io.raftify.node.DiskFullException}. */
    public String withWayOut(String reason) {
        return reason + (diskReserve.isOpen() ? "; the reserve is open, but not for this command. " : ". ") + WAY_OUT;
    }

    /** Whether there is too little room, or nearly so, as on a member whose peers filled up just before it. */
    boolean isLow() {
        return shortage != null || left < reserve / 2;
    }

    /** Whether another member should lead, since it has room, and this one has had none for some time. */
    public boolean isBetterElsewhere() {
        Shortage now = shortage;
        return now != null && System.nanoTime() - now.since > PEERS_KNOWN_AFTER_NANOS && refusalOfAll() == null;
    }

    /** May block while the disk hangs. */
    private long free() {
        Path measured = directory;
        if (measured == null || reserve == 0) {
            return Long.MAX_VALUE;
        }
        try {
            long free = usableSpace(measured);
            warning = null;
            return free;
        } catch (IOException unknown) {
            log.debug("Member {} cannot see how much room its disk has", self, unknown);
            warning = "The free space of " + measured + " cannot be measured (" + unknown
                    + "), so a full disk will stop this member. Check the mount, or set raftify.storage.min-free-space=0 to accept that.";
            return Long.MAX_VALUE; // Writing will show.
        }
    }

    private long usableSpace(Path measured) throws IOException {
        FileStore known = disk;
        if (known == null) {
            known = Files.getFileStore(measured);
            disk = known;
        }
        return Math.min(known.getUsableSpace(), ENDLESS);
    }

    /** Measures even without a reserve. May block while the disk hangs. */
    SnapshotSpace snapshotSpace(long lastSnapshotBytes) {
        Path measured = directory;
        if (measured == null) {
            return SnapshotSpace.UNKNOWN;
        }
        Tables attached = tables;
        long tableFile = attached == null ? 0 : attached.space().fileBytes();
        try {
            return new SnapshotSpace(
                    usableSpace(measured), reserve, lastSnapshotBytes, store.compactableBytes(), tableFile);
        } catch (IOException unknown) {
            log.debug("Member {} cannot see how much room its next snapshot has", self, unknown);
            return SnapshotSpace.UNKNOWN;
        }
    }

    /** How often a snapshot, of this member or of its leader, has lacked space since the start. */
    long refusedSnapshots() {
        return refusedSnapshots.get();
    }

    /** Null unless the latest measurement failed. */
    public @Nullable String warning() {
        return warning;
    }

    /** Less than what a follower leaves when it takes no more entries: a snapshot is how the log gets shorter. */
    private long leastForSnapshots() {
        return diskReserve.isOpen() ? lastPart() / 2 : Math.max(kept / 4, lastPart());
    }

    private long leastForChosenCommands() {
        return Math.max(reserve / 8, lastPart() + reserve / 32);
    }

    /** What a copy of the table file must leave free, so that the entry and the snapshot that end the compaction are accepted. */
    public long keptFromCompaction() {
        return diskReserve.isOpen() && shortage != null ? leastForChosenCommands() : kept;
    }

    /** Left to terms, votes and what is in flight, also while the reserve is open. */
    private long lastPart() {
        return Math.min(reserve / 4, Math.max(reserve / 16, LEAST_BYTES));
    }

    /** Whether not even the open reserve has space for a snapshot. */
    public boolean isExhausted() {
        return exhausted;
    }

    /** Whether the log is short, and no shortage needs its space. */
    public boolean mayKeepLog() {
        return isLogNegligible() || (!takenByLog && !exhausted && store.compactableBytes() <= reserve / 8);
    }

    /** Whether the compaction of the log would free too little to let more than a few commands run. */
    public boolean isLogNegligible() {
        return store.compactableBytes() <= Math.min(NEGLIGIBLE_LOG_BYTES, leftInReserve / 4);
    }

    /** Whether a peer that is about to catch up needs the log, so that a shortage must not compact it now. */
    public void logRetained(boolean retained) {
        logRetained = retained;
    }

    /** Whether this member may write a snapshot, and so compact its log, only after a seal has confirmed its state. */
    void awaitsSeal(boolean awaits) {
        awaitsSeal = awaits;
    }

    @Override
    public long left() {
        return left;
    }

    @Override
    public boolean isTakenByLog() {
        return takenByLog && !logRetained;
    }

    private static long mebibytes(long bytes) {
        return bytes >> 20;
    }

    /** Why this member takes no commands, as a clause; null if there is room. Never blocks. */
    public @Nullable String refusal() {
        Shortage now = shortage;
        return now == null ? null : now.reason;
    }

    /**
     * Why a cluster cannot take commands, as a clause: with more members short of room than it can spare, what is proposed
     * would wait. Null if it can. Never blocks.
     */
    public @Nullable String refusalOfAll() {
        String own = refusal();
        List<String> peers = peersShortOfRoom.get();
        if ((own == null && peers.isEmpty())
                || members.get().isMajority(member -> member.equals(self) ? own == null : !peers.contains(member))) {
            return null;
        }
        String others = peers.isEmpty() ? "" : "the disks of " + peers + " are short of room";
        return own == null ? others : others.isEmpty() ? own : own + "; " + others;
    }

    /** Why a peer's request may not be dealt with; null if it may. */
    public @Nullable String refusalOfIncoming(PeerMessage request) {
        Shortage now = shortage;
        if (now == null) {
            return null;
        }
        boolean severe = now.severe && !(diskReserve.isOpen() && leftInReserve > 0);
        boolean refused = switch (request.kind()) {
            case TAKE_OVER -> true;
            case INSTALL_SNAPSHOT -> severe;
            case APPEND -> request.bringsCommands() && now.severe && !takeForEntries(request.bytes(), severe);
            case PRE_VOTE, VOTE, SNAPSHOT_PART -> false;
        };
        if (refused && request.kind() == PeerMessage.Kind.INSTALL_SNAPSHOT) {
            refusedSnapshots.incrementAndGet();
        }
        return refused ? now.reason : null;
    }

    /** Whether a follower can still write a snapshot after it has stored these bytes and the others since the last look. */
    private boolean takeForEntries(long bytes, boolean severe) {
        long allowed = severe ? -1 : leftInReserve + (leastForChosenCommands() - leastForSnapshots()) / 2;
        if (taken.addAndGet(bytes) <= (awaitsSeal ? Math.max(allowed, leftForSeal) : allowed)) {
            return true;
        }
        taken.addAndGet(-bytes);
        return false;
    }

    /** Why a request may not be sent to a peer; null if it may. The next part of a snapshot would have to be written. */
    public @Nullable String refusalOfOutgoing(PeerMessage request) {
        if (request.kind() == PeerMessage.Kind.SNAPSHOT_PART) {
            try {
                checkForSnapshot();
            } catch (IOException full) {
                return full.getMessage();
            }
        }
        return null;
    }

    /** Asked before a received snapshot replaces the member's own. From then on, {@link #checkForLoad} applies. */
    void checkForTables(long bytes) throws IOException {
        long free = free();
        long needed = bytes + leastForSnapshots();
        if (free < needed) {
            refusedSnapshots.incrementAndGet();
            throw new IOException("Installing the snapshot needs " + (mebibytes(needed) + 1)
                    + " MiB of free space, but " + directory + " has only " + mebibytes(free)
                    + " MiB. Free or add space.");
        }
    }

    /** Asked while a snapshot's tables are loaded. A member that cannot finish that stops, so the reserve counts as open. */
    void checkForLoad() throws IOException {
        requireFree(lastPart() / 2);
    }

    /** Asked between the parts of a snapshot. */
    void checkForSnapshot() throws IOException {
        if (free() < leastForSnapshots()) {
            refusedSnapshots.incrementAndGet();
            throw tooLittle();
        }
    }

    /** Asked before each transaction of a merge. One that does not add to the rows in the table file reuses its pages. */
    void checkForDeletion() throws IOException {
        requireFree(lastPart());
    }

    /** Whether the rows in the table file may grow. They leave room for the commands and snapshots that would delete them. */
    boolean tablesMayGrow(long freePageBytes) {
        return free() >= reserve / 4 - freePageBytes;
    }

    /** What may be added to the tables, or to their overlay, where nothing should be. Deleting also writes a few rows. */
    long tolerance() {
        return reserve / 64;
    }

    private void requireFree(long bytes) throws IOException {
        if (free() < bytes) {
            throw tooLittle();
        }
    }

    IOException tooLittle() {
        return new IOException("Only " + mebibytes(free()) + " MiB are free for " + directory
                + ", and the last of them are kept for the log. Free or add space.");
    }
}
